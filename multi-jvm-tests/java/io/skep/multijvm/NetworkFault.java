package io.skep.multijvm;

import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** What happens to a swarm while clients use its networks. Each ends with a swarm that is whole. */
@SuppressWarnings("ImmutableEnumChecker") // the fields are references to static methods
enum NetworkFault {
  NO_DAEMON("kill -9 of all daemons; traffic goes on without them", NetworkFaults::noDaemon),
  LEADER_CHANGES("three changes of the leader by kill -9", NetworkFaults::leaderChanges),
  HOST_DIES("power cut of a host", NetworkFaults::hostDies),
  LEADER_HOST_DIES("power cut of the leader's host", NetworkFaults::leaderHostDies),
  CUT_OFF("a host cut off for 30 s, twice", NetworkFaults::cutOff),
  ENGINE_DIES("kill -9 of an engine alone", NetworkFaults::engineDies),
  DAEMON_RESTARTS("a daemon stopped and started", AbsenceFaults::daemonRestarts),
  DAEMON_AND_ENGINE_STOP(
      "a daemon stopped, and then its engine", AbsenceFaults::daemonAndEngineStop),
  DAEMON_AND_TASK_DIE("kill -9 of a daemon, and then of a task", AbsenceFaults::daemonAndTaskDie),
  REBOOT_WITHOUT_DAEMON("a host comes back without its daemon", AbsenceFaults::rebootWithoutDaemon),
  ENGINE_STOPS("an engine stopped under its daemon", AbsenceFaults::engineStops),
  ENGINE_STOPS_LIVE("the same with live-restore, and a task dies", AbsenceFaults::engineStopsLive),
  ENGINE_HANGS("SIGSTOP of an engine, and a task dies", AbsenceFaults::engineHangs),
  UPDATES("rolling updates", NetworkFaults::updates),
  CHURN("services and networks created and removed", NetworkFaults::churn);

  private final String title;
  private final Consumer<NetworkRound> action;

  NetworkFault(String title, Consumer<NetworkRound> action) {
    this.title = title;
    this.action = action;
  }

  NetworkFault(String title, BiConsumer<NetworkRound, Member> action) {
    this(title, round -> action.accept(round, round.leaderOrAnyHost()));
  }

  /** What a table calls it. */
  String title() {
    return title;
  }

  void strike(NetworkRound round) {
    action.accept(round);
  }
}
