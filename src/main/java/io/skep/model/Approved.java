package io.skep.model;

/** The approval under which a request runs (two-person rule): its ID, and who gave it. */
public record Approved(String id, String by) {}
