package io.skep.entity.move;

import io.skep.model.Rejection;

/** Why a command is refused that concerns moving local volumes to another node. */
public record MoveRejection(String message) implements Rejection {}
