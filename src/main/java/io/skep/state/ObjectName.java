package io.skep.state;

import io.skep.model.EntityKind;

/** The name of a secret, config, network or subscription; unique among objects of its kind. */
public record ObjectName(EntityKind kind, String name) {}
