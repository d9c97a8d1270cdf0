package io.skep.model;

/**
 * Placeholder for an event whose content the history retention has deleted. That affects objects
 * that no longer exist, and the old scheduled runs and scalings of services. It keeps the content's
 * hex hash, so that the log can still be verified, and its type, such as {@code service-updated}.
 */
public record EmptiedEvent(String sha256, String type) {}
