package io.skep.api.access;

import io.skep.model.Principal;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/** The dashboard's one-time sign-in links and sessions, kept only in memory. Thread-safe. */
public final class Sessions {
  private static final Duration LINK_TTL = Duration.ofMinutes(5);
  private static final Duration SESSION_TTL = Duration.ofHours(12);
  private static final int MAX_ENTRIES = 10_000;

  private record SignIn(Principal principal, List<String> groups, Instant expiresAt) {}

  private final SequencedMap<String, SignIn> links = new LinkedHashMap<>();
  private final SequencedMap<String, SignIn> sessions = new LinkedHashMap<>();
  private final InstantSource clock;

  public Sessions(InstantSource clock) {
    this.clock = clock;
  }

  /** Returns a code that can be redeemed for a session once, within five minutes. */
  public synchronized String createOneTimeCode(Principal principal, List<String> groups) {
    return add(links, new SignIn(principal, groups, clock.instant().plus(LINK_TTL)));
  }

  /** Returns a new session's token; empty if the code is wrong, used or expired. */
  public synchronized Optional<String> redeem(String code) {
    return Optional.ofNullable(links.remove(Tokens.fingerprint(code)))
        .filter(this::isValid)
        .map(
            link ->
                add(
                    sessions,
                    new SignIn(
                        link.principal(), link.groups(), clock.instant().plus(SESSION_TTL))));
  }

  public synchronized void signOut(Principal principal) {
    sessions.values().removeIf(each -> each.principal().equals(principal));
  }

  synchronized Optional<Principal> find(String tokenHash) {
    return Optional.ofNullable(sessions.get(tokenHash))
        .filter(this::isValid)
        .map(SignIn::principal);
  }

  /** The groups that a client belonged to when it last signed in. */
  synchronized List<String> groups(Principal principal) {
    return sessions.reversed().values().stream()
        .filter(each -> each.principal().equals(principal))
        .findFirst()
        .map(SignIn::groups)
        .orElse(List.of());
  }

  private boolean isValid(SignIn signIn) {
    return clock.instant().isBefore(signIn.expiresAt());
  }

  private String add(SequencedMap<String, SignIn> all, SignIn signIn) {
    all.values().removeIf(each -> !isValid(each));
    if (all.size() >= MAX_ENTRIES) {
      all.pollFirstEntry();
    }
    String token = Tokens.create();
    all.put(Tokens.fingerprint(token), signIn);
    return token;
  }
}
