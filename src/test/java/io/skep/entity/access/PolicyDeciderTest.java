package io.skep.entity.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.access.AccessEvent.AccessEnabled;
import io.skep.entity.access.AccessEvent.ApprovalRequested;
import io.skep.entity.access.AccessEvent.ClientCaReplaced;
import io.skep.entity.access.AccessEvent.CredentialIssued;
import io.skep.entity.access.AccessEvent.RolesGranted;
import io.skep.model.Cause;
import io.skep.model.Decision;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.Sealed;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PolicyDeciderTest {
  @Test
  void aNewCaEndsCertificatesAndApprovalsButKeepsTokensAndRoles() {
    PolicyDecider decider = new PolicyDecider();
    Meta meta = new Meta(Instant.EPOCH, Principal.system("test"), Cause.event(1));
    ClientCaReplaced replaced = new ClientCaReplaced("new", new Sealed("new key"));
    assertThat(decider.decide(null, replaced)).isInstanceOf(Decision.Refused.class);
    Policy policy = decider.apply(null, new AccessEnabled("old", new Sealed("old key")), meta);
    for (AccessEvent event :
        List.of(
            new RolesGranted("alice", List.of("viewer")),
            new CredentialIssued("1", "alice", "certificate", "c", Instant.MAX),
            new CredentialIssued("2", "alice", "token", "t", Instant.MAX),
            new ApprovalRequested("3", "alice", "delete", List.of(), Instant.EPOCH),
            replaced)) {
      assertThat(decider.decide(policy, event)).isEqualTo(Decision.accept(event));
      policy = decider.apply(policy, event, meta);
    }
    assertThat(policy.ca()).isEqualTo(new AccessEnabled("new", new Sealed("new key")));
    assertThat(policy.credentials()).containsOnlyKeys("t");
    assertThat(policy.approvals()).isEmpty();
    assertThat(policy.grants()).containsOnlyKeys("alice");
  }
}
