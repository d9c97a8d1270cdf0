package io.skep.protocol;

/** A task's attachment to an overlay network. The address includes the prefix length. */
public record OverlayAttachment(OverlayNetwork network, String address) {}
