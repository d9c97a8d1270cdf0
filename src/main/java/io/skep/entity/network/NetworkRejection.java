package io.skep.entity.network;

import io.skep.model.Rejection;

/** Reasons why a command to a network is refused. */
public sealed interface NetworkRejection extends Rejection {

  record IngressPresent(String id) implements NetworkRejection {
    @Override
    public Code code() {
      return Code.ALREADY_EXISTS;
    }

    @Override
    public String message() {
      return "ingress network (" + id + ") is already present";
    }
  }

  record InUse(String id, String service) implements NetworkRejection {
    @Override
    public String message() {
      return "network " + id + " is in use by service " + service;
    }
  }

  /** A task is still attached to the network, although its service no longer refers to it. */
  record InUseByTask(String id, String task) implements NetworkRejection {
    @Override
    public String message() {
      return "network " + id + " is in use by task " + task;
    }
  }

  /** A container that belongs to no task is connected to the network. */
  record InUseByContainer(String id, String container) implements NetworkRejection {
    @Override
    public String message() {
      return "network " + id + " is in use by container " + container;
    }
  }

  record NotAttachable(String network) implements NetworkRejection {
    @Override
    public Code code() {
      return Code.PERMISSION_DENIED;
    }

    @Override
    public String message() {
      return "network " + network + " not manually attachable";
    }
  }

  /** The address requested for a container is in use, or outside the network's subnets. */
  record AddressTaken(String network, String address) implements NetworkRejection {
    @Override
    public Code code() {
      return Code.INVALID_ARGUMENT;
    }

    @Override
    public String message() {
      return "address " + address + " is not free in network " + network;
    }
  }

  /** Services publish ports in the routing mesh. */
  record IngressInUse(String service) implements NetworkRejection {
    @Override
    public String message() {
      return "ingress network cannot be removed because service " + service + " depends on it";
    }
  }
}
