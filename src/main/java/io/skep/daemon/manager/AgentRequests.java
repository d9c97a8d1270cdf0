package io.skep.daemon.manager;

import io.skep.agent.engine.ContainerLogs;
import io.skep.daemon.peers.NodeContext;
import io.skep.daemon.peers.NodeSystem;
import io.skep.diagnosis.network.NetworkCheck;
import io.skep.dispatcher.LogBroker;
import io.skep.dispatcher.SessionQuestions;
import io.skep.dispatcher.SessionServer;
import io.skep.model.IdSource;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import org.apache.pekko.actor.typed.ActorRef;

/** What a manager requests from agents over their sessions: logs, and checks of the network. */
record AgentRequests(LogBroker logs, NetworkCheck networkCheck) {
  private static final Duration LOG_START_TIMEOUT = Duration.ofSeconds(5);

  static AgentRequests open(
      NodeContext context,
      NodeSystem node,
      ManagerSystem system,
      ActorRef<SessionServer.Message> sessions,
      LeaderComponents leader,
      IdSource ids,
      ExecutorService readers) {
    LogBroker logs =
        new LogBroker(
            context.state().nodeId(),
            new ContainerLogs(context.engine(), context.engineCalls()),
            system.view(),
            node.actors(),
            sessions,
            ids,
            readers,
            LOG_START_TIMEOUT);
    // Lets the leader's control loops send requests to agents over these sessions.
    leader.agentRequests.complete(
        new SessionQuestions(context.state().nodeId(), context.agent(), sessions, node.actors()));
    return new AgentRequests(
        logs,
        new NetworkCheck(
            system.view(), leader.agentQuestions(), leader.clocks::skewedClocks, readers));
  }
}
