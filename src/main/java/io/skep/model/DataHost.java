package io.skep.model;

/** A node with volumes. Its name and address are kept, as its host may rejoin with another ID. */
public record DataHost(NodeId id, String hostname, String address) {}
