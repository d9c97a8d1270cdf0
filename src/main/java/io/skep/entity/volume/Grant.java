package io.skep.entity.volume;

import io.skep.model.TaskId;

/**
 * The right of a task to use a cluster volume. It lasts until the task's node has confirmed that
 * the container has stopped, or the volume is detached from that node.
 *
 * @param name the name of the task's slot, such as {@code db.1}
 */
public record Grant(TaskId task, String name, boolean writes) {}
