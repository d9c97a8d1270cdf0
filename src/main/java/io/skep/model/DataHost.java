package io.skep.model;

/** A node with volume data. Name and address identify its host if that rejoins under a new ID. */
public record DataHost(NodeId id, String hostname, String address) {}
