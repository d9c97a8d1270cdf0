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
 * new certificate is used through {@link Credentials}, so open connections stay open. Managers also
 * announce the policy's fingerprint, so that most polls can be skipped while it is unchanged.
 */
public final class CertificateRenewer extends AbstractBehavior<CertificateRenewer.Message> {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateRenewer.class);

  /** The clock is read at least this often, because it may have been changed. */
  private static final Duration MAX_SLEEP = Duration.ofHours(1);

  private final Credentials credentials;
  private final RenewalClient renewalClient;
  private final InstantSource clock;
  private final RenewalSettings settings;
  private final DoubleSupplier random;
  private final TimerScheduler<Message> timers;
  private final Executor blocking;
  private final SecureRandom keyRandom = new SecureRandom();

  private Instant due;
  private boolean renewing;
  private boolean renewAgain;
  private int failures;
  private final PolicyPollSchedule pollSchedule = new PolicyPollSchedule();

  /** True in large swarms: wait for the next poll after an announcement, to spread the load. */
  private boolean staggersPolls;

  public sealed interface Message {}

  public record ApplyPolicy(CertificatePolicy policy) implements Message {}

  public record FetchPolicy() implements Message {}

  /** A manager has announced the policy's fingerprint; null if no connected manager announces. */
  public record PolicyAnnounced(@Nullable String fingerprint) implements Message {}

  private record PollTick() implements Message {}

  private record PolicyFetched(CertificatePolicy policy, @Nullable String fingerprint)
      implements Message {}

  public record SetPollInterval(Duration interval) implements Message {}

  public record RenewNow() implements Message {}

  private record CheckDue() implements Message {}

  private record FetchFailed(String reason) implements Message {}

  private record Renewed() implements Message {}

  private record RenewalFailed(String reason) implements Message {}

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
    scheduleCheck();
    timers.startTimerWithFixedDelay(new PollTick(), settings.policyInterval());
  }

  /** Creates the actor. {@code random}, from 0 to 1, spreads the nodes' requests over time. */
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
        .onMessage(CheckDue.class, check -> renewIfDue())
        .onMessage(RenewNow.class, now -> renew())
        .onMessage(FetchPolicy.class, ask -> fetchPolicy())
        .onMessage(PollTick.class, tick -> onPollTick())
        .onMessage(
            PolicyAnnounced.class,
            // true if it is new
            it -> pollSchedule.announce(it.fingerprint()) && !staggersPolls ? fetchPolicy() : this)
        .onMessage(PolicyFetched.class, this::onPolicyFetched)
        .onMessage(SetPollInterval.class, this::setPollInterval)
        .onMessage(ApplyPolicy.class, this::applyPolicy)
        .onMessage(FetchFailed.class, this::onFetchFailed)
        .onMessage(Renewed.class, renewed -> onRenewed())
        .onMessage(RenewalFailed.class, this::onRenewalFailed)
        .build();
  }

  private Instant nextDue() {
    return RenewalPlan.due(credentials.notBefore(), credentials.notAfter(), random.getAsDouble());
  }

  /**
   * Enforces a minimum delay, because if the CA's clock is far behind, a new certificate may
   * already be due for renewal, which would cause a loop.
   */
  private Instant withMinDelay(Instant planned) {
    Instant soonest = clock.instant().plus(settings.maxBackoff());
    return planned.isBefore(soonest) ? soonest : planned;
  }

  private void scheduleCheck() {
    Duration wait = Duration.between(clock.instant(), due);
    Duration bounded = wait.compareTo(MAX_SLEEP) > 0 ? MAX_SLEEP : wait;
    timers.startSingleTimer(new CheckDue(), bounded.isNegative() ? Duration.ZERO : bounded);
  }

  private Behavior<Message> renewIfDue() {
    if (clock.instant().isBefore(due)) {
      scheduleCheck();
      return this;
    }
    return renew();
  }

  /** Polls the policy if due. A manager whose certificate is invalid now renews it instead. */
  private Behavior<Message> onPollTick() {
    if (renewalClient.canSelfIssue()
        && !renewing
        && failures == 0
        && !credentials.isValidAt(clock.instant())) {
      return renew();
    }
    return pollSchedule.tickAndCheckDue() ? fetchPolicy() : this;
  }

  private Behavior<Message> renew() {
    if (renewing) {
      renewAgain = true;
      return this;
    }
    renewing = true;
    renewAgain = false;
    CertificateRequest request = CertificateRequest.create(keyRandom);
    CompletionStage<Message> done =
        CompletableFuture.completedStage(new RenewalRequest(request.request()))
            .thenCompose(renewalClient::renew)
            .thenAcceptAsync(
                response ->
                    credentials.replace(
                        new NodeCertificate(request.key(), response.chain(), response.trust())),
                blocking)
            .thenApply(replaced -> new Renewed());
    getContext()
        .pipeToSelf(
            done,
            (ok, failure) ->
                failure == null ? new Renewed() : new RenewalFailed(reasonOf(failure)));
    return this;
  }

  private static String reasonOf(Throwable failure) {
    return String.valueOf(Failures.unwrap(failure).getMessage());
  }

  private Behavior<Message> onRenewed() {
    renewing = false;
    failures = 0;
    due = withMinDelay(nextDue());
    LOG.info(
        "certificate renewed as {}, valid until {}",
        credentials.identity().role().toString(),
        credentials.notAfter());
    if (renewAgain) {
      return renew();
    }
    scheduleCheck();
    return this;
  }

  private Behavior<Message> onRenewalFailed(RenewalFailed failed) {
    renewing = false;
    long doubled = settings.initialBackoff().toMillis() << Math.min(failures, 16);
    failures++;
    Instant now = clock.instant();
    if (now.isAfter(credentials.notAfter())) {
      LOG.error(
          "certificate expired at {} and not renewed: {}; \"skep health\" here names the remedy",
          credentials.notAfter(),
          failed.reason());
    } else if (now.isAfter(
        RenewalPlan.warningTime(credentials.notBefore(), credentials.notAfter()))) {
      LOG.warn("certificate expires at {}: {}", credentials.notAfter(), failed.reason());
    } else {
      LOG.info("certificate not renewed, will retry: {}", failed.reason());
    }
    timers.startSingleTimer(
        new RenewNow(), Duration.ofMillis(Math.min(doubled, settings.maxBackoff().toMillis())));
    return this;
  }

  private Behavior<Message> setPollInterval(SetPollInterval message) {
    Duration first =
        Duration.ofMillis((long) (message.interval().toMillis() * random.getAsDouble()));
    staggersPolls = message.interval().compareTo(settings.policyInterval()) > 0;
    timers.startTimerWithFixedDelay(new PollTick(), new PollTick(), first, message.interval());
    return this;
  }

  private Behavior<Message> onPolicyFetched(PolicyFetched answer) {
    pollSchedule.recordFetched(answer.fingerprint());
    if (renewing || answer.policy().requiresRenewal(credentials)) {
      pollSchedule.invalidate(); // the policy cannot be applied yet, so fetch it again
    }
    return applyPolicy(new ApplyPolicy(answer.policy()));
  }

  private Behavior<Message> fetchPolicy() {
    String fingerprint = pollSchedule.announced();
    getContext()
        .pipeToSelf(
            // the log index up to which removed nodes are known
            renewalClient.policy(credentials.roster().index()),
            (policy, failure) ->
                failure == null
                    ? new PolicyFetched(policy, fingerprint)
                    : new FetchFailed(reasonOf(failure)));
    return this;
  }

  private Behavior<Message> onFetchFailed(FetchFailed message) {
    LOG.debug("no manager returned the certificate policy: {}", message.reason());
    return this;
  }

  /**
   * Renews the certificate or replaces the trusted roots if the policy differs. New roots can be
   * trusted because the manager that sent them was authenticated with the old ones.
   */
  private Behavior<Message> applyPolicy(ApplyPolicy message) {
    if (message.policy().roster() != null) { // the swarm's managers and removed nodes
      credentials.updateRoster(message.policy().roster());
    }
    if (renewing) {
      return this;
    }
    if (message.policy().requiresRenewal(credentials)) {
      return failures == 0 ? renew() : this;
    }
    if (!message.policy().trust().equals(credentials.nodeCertificate().trust())) {
      blocking.execute(() -> credentials.replaceRoots(message.policy().trust()));
    }
    return this;
  }
}
