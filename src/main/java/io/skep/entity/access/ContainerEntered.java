package io.skep.entity.access;

import java.util.List;

/**
 * A client was let into a container. What it typed there is not recorded.
 *
 * @param action exec, attach, copy from, copy to or kill
 * @param container its name
 * @param service the id of its service; empty if it belongs to none
 * @param command with its arguments; for a copy the path, for a kill the signal
 */
public record ContainerEntered(
    String action, String container, String service, List<String> command) {}
