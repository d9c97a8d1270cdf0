package io.skep.entity.service;

import io.skep.model.EntityKind;
import io.skep.model.Rejection;
import io.skep.model.Rejection.Code;
import java.util.List;

/** Reasons why a command to a service is refused. */
public sealed interface ServiceRejection extends Rejection {
  record NameTaken(String name) implements ServiceRejection {
    @Override
    public Code code() {
      return Code.ALREADY_EXISTS;
    }

    @Override
    public String message() {
      return "name conflicts with an existing object: service " + name + " already exists";
    }
  }

  record RenameUnsupported() implements ServiceRejection {
    @Override
    public Code code() {
      return Code.UNIMPLEMENTED;
    }

    @Override
    public String message() {
      return "renaming services is not supported";
    }
  }

  record ModeChangeUnsupported() implements ServiceRejection {
    @Override
    public Code code() {
      return Code.UNIMPLEMENTED;
    }

    @Override
    public String message() {
      return "service mode change is not allowed";
    }
  }

  record NoSuchRevision(String id, long revision, long newest) implements ServiceRejection {
    @Override
    public Code code() {
      return Code.NOT_FOUND;
    }

    @Override
    public String message() {
      return "service " + id + " has no revision " + revision + " (expected: 1 to " + newest + ")";
    }
  }

  record AlreadyAtRevision(String id, long revision) implements ServiceRejection {
    @Override
    public String message() {
      return "service " + id + " is at revision " + revision + " already";
    }
  }

  /** The service has no canaries (trial tasks of an update) that could be promoted now. */
  record NotPromotable(String name, String why) implements ServiceRejection {
    @Override
    public String message() {
      return "service " + name + " cannot be promoted: " + why;
    }
  }

  record NoPreviousSpec(String id) implements ServiceRejection {
    @Override
    public String message() {
      return "service " + id + " does not have a previous spec";
    }
  }

  /** Secrets or configs, as {@code kind} says, that the spec refers to do not exist. */
  record ReferencesNotFound(EntityKind kind, List<String> names) implements ServiceRejection {
    public ReferencesNotFound {
      names = List.copyOf(names);
    }

    @Override
    public Code code() {
      return Code.INVALID_ARGUMENT;
    }

    @Override
    public String message() {
      return "%s%s not found: %s"
          .formatted(kind, names.size() == 1 ? "" : "s", String.join(", ", names));
    }
  }

  /** Another service publishes the port, in the routing mesh if {@code ingress}. */
  record PortTaken(long port, String service, String id, boolean ingress)
      implements ServiceRejection {
    @Override
    public Code code() {
      return Code.INVALID_ARGUMENT;
    }

    @Override
    public String message() {
      return "port '%d' is already in use by service '%s' (%s) as %s port"
          .formatted(port, service, id, ingress ? "an ingress" : "a host-published");
    }
  }

  record DomainTaken(String domain, String service) implements ServiceRejection {
    @Override
    public Code code() {
      return Code.INVALID_ARGUMENT;
    }

    @Override
    public String message() {
      return "domain %s is already in use by service %s; remove it there first"
          .formatted(domain, service);
    }
  }

  record NoPortLeft() implements ServiceRejection {
    @Override
    public String message() {
      return "no port between 30000 and 32767 is free: name the published ports";
    }
  }

  record NoIngressNetwork() implements ServiceRejection {
    @Override
    public String message() {
      return "service needs ingress network, but no ingress network is present";
    }
  }

  record JoinsIngress(String network) implements ServiceRejection {
    @Override
    public Code code() {
      return Code.INVALID_ARGUMENT;
    }

    @Override
    public String message() {
      return "Service cannot be explicitly attached to the ingress network \"" + network + "\"";
    }
  }
}
