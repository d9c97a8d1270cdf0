package io.skep.protocol;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** The requests of an agent to a manager's control port, with mutual TLS. */
public interface ManagerCalls {
  /** The error when a manager accepts the connection but ends it without a reason. */
  String NO_ANSWER_MESSAGE = "they do not answer, or close the connection";

  /**
   * Opens a session with the manager at {@code host:port}. The result completes when the session is
   * open, and fails with the reason if it is refused or times out.
   */
  CompletionStage<?> openSession(String manager, Duration timeout, SessionActor<?> actor);

  /**
   * Sends a task's log under the id of the manager's request for it. The result completes when the
   * manager has read the whole log, or has closed it.
   */
  CompletionStage<?> sendLog(String manager, String id, Source<ByteString, ?> lines);
}
