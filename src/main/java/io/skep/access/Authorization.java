package io.skep.access;

import io.skep.access.Caller.Role;
import java.util.Optional;

/**
 * Decides which nodes may do what.
 *
 * <p>Every HTTP request of a node passes through {@link #check} before anything else is done for
 * it. Those of clients are judged by their {@link Rights}, on the manager that they are connected
 * to. Who a caller is, is decided before, by the port that authenticates it.
 */
public final class Authorization {
  private Authorization() {}

  /** Returns why the caller may not use a route with this access; empty if it may. */
  public static Optional<Denial> check(Caller caller, Access access) {
    Role role = caller.role();
    return switch (access) {
      case ANYONE -> Optional.empty();
      case MEMBER -> deniedUnless(role == Role.WORKER || role == Role.MANAGER, role, access);
      case MANAGER -> deniedUnless(role == Role.MANAGER, role, access);
      case CLIENT -> deniedUnless(role == Role.CLIENT || role == Role.MANAGER, role, access);
    };
  }

  private static Optional<Denial> deniedUnless(boolean allowed, Role role, Access access) {
    if (allowed) {
      return Optional.empty();
    }
    if (role == Role.UNAUTHENTICATED) {
      return Optional.of(Denial.NO_CERTIFICATE);
    }
    return Optional.of(
        switch (access) {
          case MANAGER -> Denial.NOT_A_MANAGER;
          case CLIENT -> Denial.NOT_A_CLIENT;
          case ANYONE, MEMBER -> Denial.NOT_A_MEMBER;
        });
  }
}
