package io.skep.access;

import io.skep.access.Caller.Role;
import java.util.Optional;

/**
 * Decides whether a caller's role may use an HTTP route.
 *
 * <p>Every HTTP request from a node passes {@link #check} first, after the receiving port has
 * authenticated the caller. Requests from clients are authorized by their {@link Rights}, on the
 * manager that they are connected to.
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
