package io.skep.external.registry;

import io.skep.external.registry.LoginCheck.Verdict;
import java.util.List;
import java.util.function.Function;

/** Chooses a service's registry login, so that a working one is never replaced by a broken one. */
public final class LoginChoice {
  private LoginChoice() {}

  /**
   * Returns the requested login, unless the registry refuses it and accepts one of the fallbacks,
   * which are in order of preference. An empty requested login is returned only if all usable
   * fallbacks are refused, because anonymous access may suffice for this image but not for the
   * next. All logins are values of {@code X-Registry-Auth}.
   */
  public static String choose(
      String image, String requested, List<String> fallbacks, Function<String, Verdict> check) {
    List<String> usable =
        fallbacks.stream()
            .filter(each -> !each.equals(requested))
            .filter(each -> !Login.of(each).isEmpty() && Login.of(each).isFor(image))
            .toList();
    boolean isAnonymous = Login.of(requested).isEmpty();
    if (usable.isEmpty() || (!isAnonymous && check.apply(requested) != Verdict.REFUSED)) {
      return requested;
    }
    return usable.stream()
        .filter(
            each ->
                isAnonymous
                    ? check.apply(each) != Verdict.REFUSED
                    : check.apply(each) == Verdict.ACCEPTED)
        .findFirst()
        .orElse(requested);
  }
}
