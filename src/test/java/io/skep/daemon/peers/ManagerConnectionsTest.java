package io.skep.daemon.peers;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * {@code docker info} must show a helpful message, and not "java.lang.RuntimeException: Connection
 * failed."
 */
final class ManagerConnectionsTest {
  /** With all managers switched off, workers were told to leave, and so to lose their tasks. */
  @Test
  void managersThatDoNotAnswerAreNoReasonToLeave() {
    assertThat(ManagerConnections.advice("they do not answer, or close the connection"))
        .containsSubsequence("start the managers", "only if", "leave", "removes its containers");
    assertThat(ManagerConnections.advice("Connection refused")).doesNotContain("leave");
  }

  @Test
  void reasonsAreToldWithoutTheNamesOfExceptions() {
    assertThat(
            ManagerConnections.stripExceptionNames(
                "java.lang.RuntimeException: Connection failed."))
        .isEqualTo("Connection failed");
    assertThat(
            ManagerConnections.stripExceptionNames(
                "Tcp command [Connect(m1:2377)] failed because of java.net.ConnectException:"
                    + " Connection refused"))
        .isEqualTo("Connection refused");
    assertThat(
            ManagerConnections.stripExceptionNames("they do not answer, or close the connection"))
        .isEqualTo("they do not answer, or close the connection");
  }
}
