package io.skep.model;

/**
 * Stands for an event whose content was removed by the retention. Objects that no longer exist have
 * such events, and so have services in place of their old runs and scalings.
 *
 * @param sha256 of the removed content, hexadecimal, so that it can still be proved
 * @param type the name that the event is stored under, such as {@code service-updated}
 */
public record EmptiedEvent(String sha256, String type) {}
