package io.skep.node;

import java.util.Optional;

/** What a node uses an address of its host for. The names are stored. */
public enum AddressUse {
  /** Other nodes reach this one there. */
  ADVERTISED,
  /** The node's ports are opened there. */
  LISTEN,
  /** The traffic of containers arrives there. */
  DATA_PATH;

  /** The address without a port; empty if the node has none of its own for this use. */
  Optional<String> in(SwarmState state) {
    return switch (this) {
      case ADVERTISED -> Optional.of(state.advertiseAddress());
      case LISTEN -> Optional.of(state.listenHost()).filter(host -> !AdvertiseAddress.isAny(host));
      case DATA_PATH -> Optional.ofNullable(state.dataPathAddress());
    };
  }

  /** The state with another address for this use. */
  SwarmState set(SwarmState state, String address) {
    return switch (this) {
      case ADVERTISED -> state.with(address, state.listenHost(), state.dataPathAddress());
      case LISTEN -> state.with(state.advertiseAddress(), address, state.dataPathAddress());
      case DATA_PATH -> state.with(state.advertiseAddress(), state.listenHost(), address);
    };
  }
}
