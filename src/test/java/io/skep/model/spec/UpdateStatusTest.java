package io.skep.model.spec;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UpdateStatusTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "update in progress | update in progress",
        "deployment taken back | deployment rolled back",
        "rollback completed; canaries taken back: x | rollback completed; canaries rolled back: x"
      })
  void peopleDoNotSeeTheMarksThatPlannersRead(String stored, String shown) {
    UpdateStatus status = new UpdateStatus(UpdateState.UPDATING, null, null, stored);
    assertThat(status.displayMessage()).isEqualTo(shown);
    assertThat(status.withImageDelivered().displayMessage()).isEqualTo(shown);
  }
}
