package io.skep.protocol.login;

import io.skep.protocol.login.LoginCheck.Verdict;
import java.util.List;
import java.util.function.Function;

/** The rule that a login which works is never replaced by one that does not. */
public final class LoginChoice {
  private LoginChoice() {}

  /**
   * Returns the wanted login, unless the registry refuses it and accepts another one. An empty
   * login replaces only one that is refused, since it may suffice for this image and not for the
   * next. All logins are values of {@code X-Registry-Auth}.
   *
   * @param others the most promising first
   */
  public static String of(
      String image, String wanted, List<String> others, Function<String, Verdict> registry) {
    List<String> usable =
        others.stream()
            .filter(each -> !each.equals(wanted))
            .filter(each -> !Login.of(each).isEmpty() && Login.of(each).isFor(image))
            .toList();
    boolean isNone = Login.of(wanted).isEmpty();
    if (usable.isEmpty() || (!isNone && registry.apply(wanted) != Verdict.REFUSED)) {
      return wanted;
    }
    return usable.stream()
        .filter(
            each ->
                isNone
                    ? registry.apply(each) != Verdict.REFUSED
                    : registry.apply(each) == Verdict.ACCEPTED)
        .findFirst()
        .orElse(wanted);
  }
}
