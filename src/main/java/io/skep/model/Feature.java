package io.skep.model;

/**
 * The features that need a storage format (the version of the data that nodes store and exchange)
 * newer than 1, and so cannot be used until a rolling upgrade has reached that format. Code asks
 * the swarm's state or a node's release about a feature, instead of comparing format numbers.
 *
 * <p>A constant's Javadoc says what would go wrong with a node of an older release. The table in
 * {@code docs/reference/upgrades.md} is generated from this enum.
 */
public enum Feature {
  SUBSCRIPTIONS(2, "a subscription"), // to the swarm's events
  PLAIN_CONTAINERS(2, "a plain container in a network of the swarm"), // plain: not a task
  NETWORK_OPTIONS(2, "a network with --config-from or --aux-address"),
  NETWORK_REPAIR_RECORDS(2, "a record of repaired networks", "the repair happens without an event"),
  RETENTION(2, "removing history", "the retention removes no history"),
  ACCESS_CONTROL(2, "access control"),
  EXEC_RECORDS( // audit records of docker exec and similar commands
      2,
      "a record of entering a task",
      "docker exec, attach, cp and kill work only for this host's tasks, and are not recorded as"
          + " such: 'skep log' has a refused record for them"),
  ENDING_APPROVALS( // of a second user's approval for a request
      3,
      "ending an approval",
      "an approval holds for its whole hour: it is not used up, and cannot be withdrawn"),
  CLIENT_CA_ROTATION(3, "rotating the CA of clients"),
  // Audit records of API requests.
  REQUEST_RECORDS(3, "a record of a request", "each node keeps its records on its disk"),
  DEPLOYMENTS(3, "skep deploy"),
  /** An older leader would remove one-off tasks as orphans. */
  ONE_OFF_TASKS(3, "skep run"),
  CANARIES(3, "label io.skep.canary"), // a few new tasks run before the rest of an update
  /** Older managers stored the label without an authorization check. */
  DEVICES(3, "label io.skep.devices"),
  /** Older nodes would publish the ports on all their addresses. */
  PUBLISH_ADDRESSES(3, "label io.skep.publish.address"),
  CLUSTER_VOLUMES(3, "a cluster volume"),
  /** An older leader would hand out empty secrets. */
  SECRET_DRIVERS(3, "a secret with a driver"),
  // Marks scheduled runs and autoscaling, so that they keep the spec that a rollback restores.
  AUTOMATIC_UPDATES(3, "marking runs and scalings", "each replaces the previous spec"),
  // How the day of the month and the day of the week combine.
  SCHEDULE_DAYS(3, "cron's rule for days in schedules", "the leader's release decides"),
  LIMITED_REBALANCE(3, "a rebalance by a user with limited rights", "it must name the services"),
  IMAGE_CLEANUP(3, "image cleanup", "it removes nothing"),
  /** Older managers would neither forward a removal of the output nor delete their files. */
  LAST_OUTPUT(3, "the last output of failed tasks", "none is kept"),
  PULLS_AHEAD(3, "pulling an update's image ahead", "each task pulls at its turn"),
  CONTAINER_NAMES(3, "updating a plain container's names", "they stay as they were at first"),
  USAGE(3, "measuring CPU and memory", "only upgraded nodes do so"),
  HOST_CHECKS(3, "checking a host's network settings", "only upgraded nodes are checked"),
  // A condition is a problem of a node, which may keep tasks from being placed there.
  NODE_CONDITIONS(4, "a condition of a node", "only the node shows it, and still gets tasks"),
  /** An older node's firewall may make the probed port appear closed. */
  TASK_PROBES(4, "asking an absent node for its tasks", "only upgraded nodes are asked"),
  /** Containers with different MTUs would drop each other's large packets. */
  HOST_MTU(
      4,
      "following the MTU of the hosts",
      "networks assume 1500, and the MTU option of a new one is that of its containers"),
  INVENTORY(4, "asking a node for its volumes and containers", "only upgraded nodes are asked"),
  /** Older managers stored the {@code io.skep.option.*} labels without an authorization check. */
  CONTAINER_OPTIONS(4, "a container option"),
  COMPOSE_CHECKS(4, "letting an unhealthy Compose service run", "only upgraded nodes do so"),
  /** An older leader would start the services while the Compose project still runs. */
  TAKE_OVERS(4, "skep deploy --take-over"),
  ANONYMOUS_VOLUMES(4, "keeping anonymous volumes", "each task of a stack gets empty ones"),
  /** An older leader would replace the tasks that have exited. */
  ENDED_SERVICES(4, "not repeating an ended Compose service", "a rollback or undo runs it again"),
  TASK_PATH_PROBES(4, "probing the ways between tasks", "only upgraded nodes take part"),
  /** An older leader would start the tasks on any node, not on the hosts that have their data. */
  DATA_HOSTS(4, "label io.skep.data.on"),
  DATA_MOVES(4, "moving a local volume"),
  START_AFTER(4, "label io.skep.start-after"), // the order in which services start
  /** Older nodes would look for the image in a registry. */
  IMAGE_SENDING(4, "an image that is pinned by its ID", "it goes by its name, and is not sent"),
  ARCHIVE(4, "the archive of old history", "no history is archived or removed if one is set"),
  /** An older leader could not forward the query to the nodes. */
  HOST_LOAD(4, "a node's load, memory and disk", "the dashboard does not show them"),
  MIGRATION(4, "finishing a migration", "only upgraded nodes are asked"), // from Docker Swarm
  VOLUME_RECORDS(
      5,
      "a finding or decision about a local volume",
      "lost volumes are not noticed, and the commands that repair them are refused"),
  ADOPTED_DEFAULTS(5, "adopting other defaults"), // those of a newer release
  BUILD_TAGS( // skep deploy --build gives each built image a unique tag
      5, "finding a build by its own tag", "it goes by its name while a manager is not upgraded"),
  /** An older leader would keep the tasks of a stopped service running. */
  STOPPED_SERVICES(5, "stopping, starting or restarting a service"),
  /** An older leader would ignore this default for whether tasks may leave their local data. */
  DEFAULT_DATA_POLICY(5, "the swarm's default for io.skep.data.move"),
  /** An older manager would ignore this Compose key, and deploy the service without its domain. */
  HTTPS_KEY(5, "the key x-skep-https"),
  /** An older leader would run the restore command on the backup job's volumes, not new ones. */
  VOLUME_BACKUPS(5, "skep data restore"),
  /** An older leader would ignore the label. */
  DEFAULT_ENCRYPTION(5, "the swarm's label io.skep.network.encrypted", "it has no effect"),
  MAINTENANCE(5, "label io.skep.maintenance", "only an upgraded leader honours it"),
  MEMORY_RESERVATION(5, "label io.skep.option.memory-reservation"),
  /** An older manager would apply Skep 0.4's rules again, and an older node would drop options. */
  COMPOSE_RULES(5, "reading Compose files by the rules of 0.5.0", "those of 0.4.0 apply"),
  /** An older node would attribute the reused container to its first task, and remove it. */
  CONTAINER_REUSE(
      5, "restarting the same container of a Compose service", "each task gets a new one"),
  OVERLAP_OPTION(5, "the option overlap of a deployment"); // skep deploy --overlap

  private final int format;
  private final String title;
  private final String fallback;

  Feature(int format, String title) {
    this(format, title, "it is refused");
  }

  Feature(int format, String title, String fallback) {
    this.format = format;
    this.title = title;
    this.fallback = fallback;
  }

  /** Whether a swarm or a release with this storage format has the feature. */
  public boolean existsInFormat(int otherFormat) {
    return otherFormat >= format;
  }

  /** Returns the feature's description for messages, worded as the subject of a sentence. */
  public String title() {
    return title;
  }

  /** Describes what happens instead while the swarm has an older format. */
  public String behaviorWithout() {
    return fallback;
  }

  /** Returns the rejection for using the feature while the swarm has an older format. */
  public Rejection unsupportedRejection() {
    return new UpgradeUnfinished(
        "%s is unknown to Skep %s: upgrade all nodes, then run 'skep upgrade finish'"
            .formatted(title, Release.oldestWithFormat(format - 1).version()));
  }

  private record UpgradeUnfinished(String message) implements Rejection {}
}
