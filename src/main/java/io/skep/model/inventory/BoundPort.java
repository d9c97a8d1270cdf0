package io.skep.model.inventory;

/** A host port in use, such as {@code 80/tcp}. An empty {@code address} means all addresses. */
public record BoundPort(String port, String address) {}
