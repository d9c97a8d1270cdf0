package io.skep.agent.engine;

/** A Docker Engine event, such as {@code die}, with the IDs of the container and of its task. */
public record EngineEvent(String container, String task, String action) {}
