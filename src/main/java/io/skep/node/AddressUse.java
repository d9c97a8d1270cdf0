package io.skep.node;

import java.util.Optional;

/** The purposes for which a node uses an address of its host. Stored by name. */
public enum AddressUse {
  /** The address that other nodes connect to. */
  ADVERTISED,
  /** The address that the node's ports are bound to. */
  LISTEN,
  /** The address that receives the containers' overlay traffic. */
  DATA_PATH;

  /** Returns the address without a port; empty if the node has no specific one for this use. */
  Optional<String> addressIn(SwarmState state) {
    return switch (this) {
      case ADVERTISED -> Optional.of(state.advertiseAddress());
      case LISTEN ->
          Optional.of(state.listenHost()).filter(host -> !AdvertiseAddress.isWildcard(host));
      case DATA_PATH -> Optional.ofNullable(state.dataPathAddress());
    };
  }

  SwarmState withAddress(SwarmState state, String address) {
    return switch (this) {
      case ADVERTISED -> state.withAddresses(address, state.listenHost(), state.dataPathAddress());
      case LISTEN ->
          state.withAddresses(state.advertiseAddress(), address, state.dataPathAddress());
      case DATA_PATH -> state.withAddresses(state.advertiseAddress(), state.listenHost(), address);
    };
  }
}
