package io.skep.model;

/** An event as it is stored, with its metadata: the time, who caused it, and why. */
public record Recorded<E>(Meta meta, E event) {}
