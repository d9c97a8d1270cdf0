package io.skep.model;

/**
 * The approval by a second user under which a request runs (two-person rule).
 *
 * @param id the approval's ID
 * @param by the approver's identity
 */
public record Approved(String id, String by) {}
