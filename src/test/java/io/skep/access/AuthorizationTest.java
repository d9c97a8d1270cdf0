package io.skep.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.access.Caller.Role;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class AuthorizationTest {
  /** The status with which each role is refused; a dot where it is allowed. */
  private static final String TABLE =
      """
      ANYONE  . . . . .
      MEMBER  401 403 . . 403
      MANAGER 401 403 403 . 403
      CLIENT  401 403 403 . .
      """;

  @Test
  void eachRoleMayUseTheRoutesThatAreMeantForIt() {
    String found =
        Arrays.stream(Access.values())
            .map(access -> "%-7s %s\n".formatted(access, statuses(access)))
            .collect(Collectors.joining());
    assertThat(found).isEqualTo(TABLE);
  }

  private static String statuses(Access access) {
    return Arrays.stream(Role.values())
        .map(role -> new Caller(Principal.tcp("10.0.0.1"), role))
        .map(
            caller ->
                Authorization.check(caller, access)
                    .map(denial -> Integer.toString(denial.status()))
                    .orElse("."))
        .collect(Collectors.joining(" "));
  }

  @Test
  void theRoleOfAnApiCallerComesFromItsPrincipal() {
    NodeId manager = new NodeId("m1");
    Principal forwarded = Principal.user("root", 0).viaManager(manager);

    assertThat(Caller.ofApi(forwarded).role()).isEqualTo(Role.CLIENT);
    assertThat(Caller.ofApi(Principal.node(manager)).role()).isEqualTo(Role.MANAGER);
  }
}
