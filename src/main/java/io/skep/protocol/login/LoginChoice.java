package io.skep.protocol.login;

import io.skep.protocol.login.LoginCheck.Verdict;
import java.util.List;
import java.util.function.Function;

/** Chooses a service's registry login, so that a working one is never replaced by a broken one. */
public final class LoginChoice {
  private LoginChoice() {}

  /**
   * Returns the requested login, unless the registry refuses it and accepts a fallback. An empty
   * requested login is returned only if all usable fallbacks are refused, because anonymous access
   * may suffice for this image but not for the next. All logins are values of {@code
   * X-Registry-Auth}.
   *
   * @param others the fallback logins, in order of preference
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
