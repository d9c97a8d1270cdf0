package io.skep.audit.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.spec.UpdateStatus;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RevisionTest {
  @ParameterizedTest
  @CsvSource({
    "updating, , 6, true",
    "updating, , 5, false",
    "completed, , 6, false",
    "rollback_started, 3, 6, true",
    "rollback_started, , 6, false" // The update has failed, and revision 6 takes it back.
  })
  void aRolloutIsSupersededIfALaterRevisionCameDuringIt(
      String state, Long sameAs, long newest, boolean superseded) {
    var status = new UpdateStatus(state, null, null, "");
    var revision = new Revision(5, 9, null, null, sameAs, null, true, null, null, status, 5);
    assertThat(revision.isSuperseded(newest)).isEqualTo(superseded);
  }
}
