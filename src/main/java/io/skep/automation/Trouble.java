package io.skep.automation;

/**
 * Why a service does not get what its labels ask for.
 *
 * @param service its name
 */
public record Trouble(String service, String text) {}
