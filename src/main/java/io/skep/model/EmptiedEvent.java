package io.skep.model;

/**
 * Placeholder for an event whose content the history retention has deleted. That affects objects
 * that no longer exist, and the old scheduled runs and scalings of services.
 *
 * @param sha256 the hex hash of the deleted content, so that the log can still be verified
 * @param type the original event's stored type name, such as {@code service-updated}
 */
public record EmptiedEvent(String sha256, String type) {}
