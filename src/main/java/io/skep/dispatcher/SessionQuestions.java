package io.skep.dispatcher;

import io.skep.model.NodeId;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.AgentQuestions;
import io.skep.protocol.DispatcherMessage.Answer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/** Sends the leader's requests ("questions") to the agents of all nodes. Thread-safe. */
public final class SessionQuestions implements AgentQuestions {
  private final NodeId self;
  private final ActorRef<AgentMessage> localAgent;
  private final ActorRef<SessionServer.Message> sessionServer;
  private final ActorSystem<?> system;
  private final AtomicLong lastId = new AtomicLong();

  public SessionQuestions(
      NodeId self,
      ActorRef<AgentMessage> localAgent,
      ActorRef<SessionServer.Message> sessionServer,
      ActorSystem<?> system) {
    this.self = self;
    this.localAgent = localAgent;
    this.sessionServer = sessionServer;
    this.system = system;
  }

  @Override
  public CompletionStage<Optional<AgentAnswer>> ask(
      NodeId node, AgentQuestion question, Duration timeout) {
    long id = lastId.incrementAndGet();
    CompletionStage<Answer> answer =
        node.equals(self) // other agents are reached through their sessions
            ? AskPattern.ask(
                localAgent,
                (ActorRef<Answer> replyTo) -> new AgentMessage.Ask(id, question, replyTo),
                timeout,
                system.scheduler())
            : AskPattern.ask(
                sessionServer,
                (ActorRef<Answer> replyTo) ->
                    new SessionServer.Ask(node, new AgentMessage.Ask(id, question, replyTo)),
                timeout,
                system.scheduler());
    return answer.handle((reply, failure) -> Optional.ofNullable(reply).map(Answer::answer));
  }
}
