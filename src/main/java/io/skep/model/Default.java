package io.skep.model;

import java.util.List;
import java.util.stream.Stream;

/**
 * The default behaviours that a release has changed in a way that could break a working script.
 *
 * <p>An upgraded swarm keeps its previous defaults until {@code skep upgrade defaults} adopts
 * others. Code checks them with {@code SwarmView.hasAdopted}. A release, and so its set of
 * defaults, is identified by its storage format number. Each constant has that number, the affected
 * case, the old behaviour and the new one. {@code docs/reference/upgrades.md} has a table generated
 * from them. A "plain" container is one that is not a task.
 */
public enum Default {
  COMPOSE_SEMANTICS(
      4,
      "a new stack whose files are not written for Swarm",
      "has Swarm's rules",
      "has Compose's rules, so a service without restart is not restarted; existing stacks keep theirs"),
  IMAGE_PINS(
      4,
      "an image that is in no registry, without --build",
      "keeps its name, and must be on the nodes",
      "is named by its ID, and is sent to the nodes"),
  DOCKER_CONTEXT(
      4,
      "a command of Skep on a node, without DOCKER_HOST",
      "uses that node's daemon",
      "follows the current Docker context"),
  DRAIN_CONSENT(
      4,
      "skep drain in a script, if a service would be down",
      "drains, and exits with 1",
      "changes nothing without --yes, and exits with 1"),
  VOLUME_FENCING(
      4,
      "a cluster volume for one writer, on a node that is down",
      "is detached after two minutes, which can corrupt it",
      "stays there unless its driver is trusted"),
  PLAIN_SOCKETS(
      4,
      "a new plain container that mounts docker.sock",
      "gets the engine's API",
      "gets the swarm's API"),
  COMPOSE_WAITS(
      5,
      "a service from a Compose file whose volume is on a node that is down",
      "may start empty elsewhere after the data policy's timeout",
      "waits for that node"),
  ONE_WRITER(
      5,
      "a second instance of a program on a local volume, as with start-first",
      "starts, and is reported",
      "is refused, or waits for the first"),
  SPARED_VOLUMES(
      5,
      "docker volume prune, for a volume that a stopped service needs",
      "removes it",
      "spares it"),
  COMPOSE_COMMANDS(
      5,
      "docker compose, for a project with the name of a stack",
      "works on the containers that Compose has created",
      "shows the stack's tasks, and may not change them"),
  WATCH_FIRST_RUN(
      5,
      "the first run of a scheduled job that skep deploy has changed",
      "is not watched",
      "fails the deployment if it fails within its monitoring time"),
  COMPOSE_RESERVATIONS(
      5,
      "a new reservation in a Compose file, without deploy.replicas or deploy.placement",
      "sets CPUs and memory aside on a node",
      "is only a soft limit of memory, as under Compose"),
  UNKNOWN_FIELDS(
      5,
      "a field of a service that Skep does not know",
      "is dropped",
      "is dropped, and the client needs the permission privileged"),
  COMPOSE_CONTAINERS(
      5,
      "a new task with Compose's rules",
      "is behind a virtual IP, and is replaced after docker stop",
      "is found at its own address, and stays stopped until docker start"),
  OVERLAPPING_MONITORING(
      5,
      "a service that depends on a changed service, if that has Compose's rules",
      "waits until that one's monitoring period is over",
      "changes as soon as that one is healthy; a job still waits");

  /** The {@code /_ping} response header with the format number of the swarm's defaults. */
  public static final String HEADER = "Skep-Defaults";

  /** Marker file next to a node's socket until its swarm adopts {@link #DOCKER_CONTEXT}. */
  public static final String NO_CONTEXTS_FILE = "no-contexts";

  /** The format number of this release's defaults. */
  public static final int NEWEST = Release.CURRENT.format();

  private final int format;
  private final String subject;
  private final String oldBehaviour;
  private final String newBehaviour;

  Default(int format, String subject, String oldBehaviour, String newBehaviour) {
    this.format = format;
    this.subject = subject;
    this.oldBehaviour = oldBehaviour;
    this.newBehaviour = newBehaviour;
  }

  /** Whether the release with this format number has the new behaviour. */
  public boolean isAdoptedIn(int defaultsFormat) {
    return defaultsFormat >= format;
  }

  public Release since() {
    return Release.oldestWithFormat(format);
  }

  public String subject() {
    return subject;
  }

  public String behaviourIn(int defaultsFormat) {
    return isAdoptedIn(defaultsFormat) ? newBehaviour : oldBehaviour;
  }

  public static List<Default> changedBetween(int defaultsFormat, int otherFormat) {
    return Stream.of(values())
        .filter(each -> each.isAdoptedIn(defaultsFormat) != each.isAdoptedIn(otherFormat))
        .toList();
  }
}
