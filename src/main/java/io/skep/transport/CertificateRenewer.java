package io.skep.transport;

import io.skep.ca.CertificateRequest;
import io.skep.ca.Credentials;
import io.skep.ca.NodeCertificate;
import io.skep.model.Failures;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.DoubleSupplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the node's certificate when 50 to 80 % of its lifetime have passed, and immediately when
 * the {@link CertificatePolicy}, which it polls from the managers, shows a new role or root. The
 * new certificate is used through {@link Credentials}, so open connections stay open.
 */
public final class CertificateRenewer extends AbstractBehavior<CertificateRenewer.Message> {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateRenewer.class);

  /** The clock is read at least this often, because it may have been changed. */
  private static final Duration LOOK = Duration.ofHours(1);

  private final Credentials credentials;
  private final RenewalClient renewalClient;
  private final InstantSource clock;
  private final RenewalSettings settings;
  private final DoubleSupplier random;
  private final TimerScheduler<Message> timers;
  private final Executor blocking;
  private final SecureRandom keys = new SecureRandom();

  private Instant due;
  private boolean busy;
  private boolean again;
  private int failures;
  private final PolicyRequests requests = new PolicyRequests();

  /** True in large swarms: wait for the next poll after an announcement, to spread the load. */
  private boolean spreads;

  public sealed interface Message {}

  /** Delivers the certificate policy that the node should follow. */
  public record Wanted(CertificatePolicy policy) implements Message {}

  public record AskPolicy() implements Message {}

  /**
   * A manager has announced the fingerprint of the current policy.
   *
   * @param mark the fingerprint; null if no manager is connected that would announce changes
   */
  public record Announced(@Nullable String mark) implements Message {}

  private record Round() implements Message {}

  private record Answered(CertificatePolicy policy, @Nullable String mark) implements Message {}

  /** Changes the interval at which the policy is polled. */
  public record AskEvery(Duration interval) implements Message {}

  public record RenewNow() implements Message {}

  private record Look() implements Message {}

  private record Unanswered(String why) implements Message {}

  private record Renewed() implements Message {}

  private record Failed(String why) implements Message {}

  private CertificateRenewer(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      Credentials credentials,
      RenewalClient renewalClient,
      InstantSource clock,
      DoubleSupplier random,
      RenewalSettings settings) {
    super(context);
    this.timers = timers;
    this.credentials = credentials;
    this.renewalClient = renewalClient;
    this.clock = clock;
    this.random = random;
    this.settings = settings;
    this.blocking = context.getSystem().dispatchers().lookup(DispatcherSelector.blocking());
    this.due = nextDue();
    sleep();
    timers.startTimerWithFixedDelay(new Round(), settings.policyInterval());
  }

  /**
   * Creates the actor.
   *
   * @param random returns values from 0 to 1, which spread the requests of all nodes over time
   */
  public static Behavior<Message> create(
      Credentials credentials,
      RenewalClient renewalClient,
      InstantSource clock,
      DoubleSupplier random,
      RenewalSettings settings) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new CertificateRenewer(
                        context, timers, credentials, renewalClient, clock, random, settings)));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Look.class, look -> look())
        .onMessage(RenewNow.class, now -> renew())
        .onMessage(AskPolicy.class, ask -> askPolicy())
        .onMessage(Round.class, round -> round())
        .onMessage(
            Announced.class, it -> requests.announce(it.mark()) && !spreads ? askPolicy() : this)
        .onMessage(Answered.class, this::answered)
        .onMessage(AskEvery.class, this::askEvery)
        .onMessage(Wanted.class, this::compare)
        .onMessage(Unanswered.class, this::unanswered)
        .onMessage(Renewed.class, renewed -> renewed())
        .onMessage(Failed.class, this::failed)
        .build();
  }

  private Instant nextDue() {
    return RenewalPlan.due(credentials.notBefore(), credentials.notAfter(), random.getAsDouble());
  }

  /**
   * Enforces a minimum delay, because if the CA's clock is far behind, a new certificate may
   * already be due for renewal, which would cause a loop.
   */
  private Instant notAtOnce(Instant planned) {
    Instant soonest = clock.instant().plus(settings.retryMost());
    return planned.isBefore(soonest) ? soonest : planned;
  }

  private void sleep() {
    Duration wait = Duration.between(clock.instant(), due);
    Duration bounded = wait.compareTo(LOOK) > 0 ? LOOK : wait;
    timers.startSingleTimer(new Look(), bounded.isNegative() ? Duration.ZERO : bounded);
  }

  private Behavior<Message> look() {
    if (clock.instant().isBefore(due)) {
      sleep();
      return this;
    }
    return renew();
  }

  /** Polls the policy if due. A manager whose certificate is invalid now renews it instead. */
  private Behavior<Message> round() {
    if (renewalClient.issuesItself()
        && !busy
        && failures == 0
        && !credentials.isValidAt(clock.instant())) {
      return renew();
    }
    return requests.isDue() ? askPolicy() : this;
  }

  private Behavior<Message> renew() {
    if (busy) {
      again = true;
      return this;
    }
    busy = true;
    again = false;
    CertificateRequest request = CertificateRequest.create(keys);
    CompletionStage<Message> done =
        CompletableFuture.completedStage(new RenewalRequest(request.request()))
            .thenCompose(renewalClient::renew)
            .thenAcceptAsync(
                grant ->
                    credentials.replace(
                        new NodeCertificate(request.key(), grant.chain(), grant.trust())),
                blocking)
            .thenApply(replaced -> new Renewed());
    getContext()
        .pipeToSelf(
            done, (ok, failure) -> failure == null ? new Renewed() : new Failed(why(failure)));
    return this;
  }

  private static String why(Throwable failure) {
    return String.valueOf(Failures.unwrap(failure).getMessage());
  }

  private Behavior<Message> renewed() {
    busy = false;
    failures = 0;
    due = notAtOnce(nextDue());
    LOG.info(
        "certificate renewed as {}, valid until {}",
        credentials.identity().role().toString(),
        credentials.notAfter());
    if (again) {
      return renew();
    }
    sleep();
    return this;
  }

  private Behavior<Message> failed(Failed failed) {
    busy = false;
    long doubled = settings.retryFirst().toMillis() << Math.min(failures, 16);
    failures++;
    Instant now = clock.instant();
    if (now.isAfter(credentials.notAfter())) {
      LOG.error(
          "certificate expired at {} and not renewed: {}; \"skep health\" here names the remedy",
          credentials.notAfter(),
          failed.why());
    } else if (now.isAfter(RenewalPlan.danger(credentials.notBefore(), credentials.notAfter()))) {
      LOG.warn("certificate expires at {}: {}", credentials.notAfter(), failed.why());
    } else {
      LOG.info("certificate not renewed, will retry: {}", failed.why());
    }
    timers.startSingleTimer(
        new RenewNow(), Duration.ofMillis(Math.min(doubled, settings.retryMost().toMillis())));
    return this;
  }

  private Behavior<Message> askEvery(AskEvery every) {
    Duration first = Duration.ofMillis((long) (every.interval().toMillis() * random.getAsDouble()));
    spreads = every.interval().compareTo(settings.policyInterval()) > 0;
    timers.startTimerWithFixedDelay(new Round(), new Round(), first, every.interval());
    return this;
  }

  private Behavior<Message> answered(Answered answer) {
    requests.answered(answer.mark());
    if (busy || answer.policy().asksToRenew(credentials)) {
      requests.askAgain();
    }
    return compare(new Wanted(answer.policy()));
  }

  private Behavior<Message> askPolicy() {
    String mark = requests.announced();
    getContext()
        .pipeToSelf(
            renewalClient.policy(credentials.roster().index()),
            (policy, failure) ->
                failure == null ? new Answered(policy, mark) : new Unanswered(why(failure)));
    return this;
  }

  private Behavior<Message> unanswered(Unanswered message) {
    LOG.debug("no manager returned the certificate policy: {}", message.why());
    return this;
  }

  /**
   * Renews the certificate or replaces the trusted roots if the policy differs. New roots can be
   * trusted because the manager that sent them was authenticated with the old ones.
   */
  private Behavior<Message> compare(Wanted wanted) {
    if (wanted.policy().roster() != null) {
      credentials.learn(wanted.policy().roster());
    }
    if (busy) {
      return this;
    }
    if (wanted.policy().asksToRenew(credentials)) {
      return failures == 0 ? renew() : this;
    }
    if (!wanted.policy().trust().equals(credentials.certified().trust())) {
      blocking.execute(() -> credentials.trust(wanted.policy().trust()));
    }
    return this;
  }
}
