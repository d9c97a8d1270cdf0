package io.skep.model;

/**
 * The consent of a second person, under which a request is carried out.
 *
 * @param id that of the approval
 * @param by the subject of the second person
 */
public record Approved(String id, String by) {}
