package io.skep.entity.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Rule;
import io.skep.access.Verb;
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
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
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

  @Test
  void rulesAreKeptParsedAndStoredAsTheyWereWritten() throws IOException {
    Meta meta = new Meta(Instant.EPOCH, Principal.system("test"), Cause.event(1));
    List<String> written = List.of("update,read:service:team=a", "*:node", "unreadable");
    Policy policy =
        new PolicyDecider().apply(null, new AccessEvent.RoleDefined("team", written), meta);
    Rights rights = policy.rightsOfRole("team");
    assertThat(rights.allows(new Action(Verb.UPDATE, Kind.SERVICE, Map.of("team", "a")))).isTrue();
    assertThat(rights.allows(new Action(Verb.UPDATE, Kind.SERVICE))).isFalse();

    ObjectMapper json = new ObjectMapper();
    String stored = json.writeValueAsString(rights.rules());
    assertThat(stored).isEqualTo(json.writeValueAsString(written));
    assertThat(json.readValue(stored, Rule[].class)).containsExactlyElementsOf(rights.rules());
  }
}
