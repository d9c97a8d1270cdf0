package io.skep.agent.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.protocol.Frame;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Which manager an agent connects to, given what it was told and which managers have responded. */
final class KnownManagersTest {
  private final KnownManagers known = new KnownManagers("self:1");

  private static Frame.Managers led(long term, @Nullable String leader) {
    return new Frame.Managers(term, leader, null, List.of("a:1", "b:1", "self:1"));
  }

  private Set<String> calls(int times) {
    Set<String> called = new TreeSet<>();
    for (int i = 0; i < times; i++) {
      known.next().ifPresent(called::add);
    }
    return called;
  }

  @Test
  void nobodyIsCalledWhileNobodyIsKnown() {
    assertThat(known.next()).isEmpty();
  }

  @Test
  void theLeaderIsCalledAndElseEachInTurnButNeverItself() {
    known.learn(led(1, null));
    assertThat(calls(4)).containsExactly("a:1", "b:1");
    known.learn(led(1, "b:1"));
    assertThat(calls(4)).containsExactly("b:1");
  }

  /** A worker tried each old address in turn, and was down before it had found the new one. */
  @Test
  void theManagerThatHasNamedADeadAddressIsAskedAgainFirst() {
    known.learn(led(1, "b:1"));
    known.setReferrer("new:1");
    assertThat(known.next()).contains("b:1");

    known.markUnreachable("b:1");

    assertThat(known.next()).contains("new:1");
    assertThat(calls(4)).containsExactly("a:1");
  }

  /**
   * A worker that was just promoted has no log yet, so it sends its agent an empty list of
   * managers.
   */
  @Test
  void aViewThatNamesNobodyMakesNobodyForgotten() {
    known.learn(led(1, null));
    known.learn(new Frame.Managers(2, null, null, List.of()));
    known.learn(new Frame.Managers(3, null, null, List.of("self:1")));
    assertThat(calls(4)).containsExactly("a:1", "b:1");
  }

  @Test
  void whoDidNotAnswerIsCalledLast() {
    known.learn(led(1, "b:1"));
    known.markUnreachable("b:1");
    assertThat(calls(4)).containsExactly("a:1");
  }

  @Test
  void anOlderTermIsNoNews() {
    assertThat(known.learn(led(2, "b:1"))).isTrue();
    assertThat(known.learn(led(1, "a:1"))).isFalse();
    assertThat(known.learn(led(2, null))).isFalse();
    assertThat(known.leader()).contains("b:1");
  }

  @Test
  void aLeaderOfALaterTermIsCalledThoughItFailedBefore() {
    known.learn(led(1, "b:1"));
    known.markUnreachable("b:1");
    known.learn(led(2, "b:1"));
    assertThat(known.leader()).contains("b:1");
  }

  @Test
  void theSameIsNewsAfterALostSession() {
    assertThat(known.learnFromSession(led(1, "b:1"))).isTrue();
    assertThat(known.learnFromSession(led(1, "b:1"))).isFalse();
    known.markSessionLost();
    assertThat(known.learnFromSession(led(1, "b:1"))).isTrue();
  }

  /** An isolated manager increments its term on its own; other managers never reach that term. */
  @Test
  void aTermThatNobodyElseKnowsIsGivenUpInTheEnd() {
    known.learn(led(50, null));
    assertThat(known.checkDoubtful(led(7, "a:1"))).isTrue();
    assertThat(known.learnFromSession(led(7, "a:1"))).isFalse();
    known.acceptDoubtful();
    assertThat(known.leader()).contains("a:1");
    assertThat(known.learnFromSession(led(8, "b:1"))).isTrue();
  }

  @Test
  void whatWasDoubtedIsForgottenOnceSomebodyLeads() {
    known.learn(led(50, null));
    known.checkDoubtful(led(7, "a:1"));
    known.discardDoubtful();
    known.acceptDoubtful();
    assertThat(known.leader()).isEmpty();
  }
}
