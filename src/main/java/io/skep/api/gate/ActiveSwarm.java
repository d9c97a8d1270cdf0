package io.skep.api.gate;

import io.skep.audit.output.LastOutput;
import io.skep.ca.ExternalAuthorities;
import io.skep.command.Commands;
import io.skep.command.RefusalLog;
import io.skep.diagnosis.network.NetworkCheck;
import io.skep.external.registry.LoginCheck;
import io.skep.model.IdSource;
import io.skep.model.SecretBox;
import io.skep.model.limit.Limits;
import io.skep.protocol.AgentQuestions;
import io.skep.protocol.TaskLogs;
import io.skep.protocol.TransferProgress;
import io.skep.protocol.secret.SecretDrivers;
import io.skep.state.LiveView;
import java.util.Optional;

/** The parts of the daemon that serve the API while this node is a manager. */
public record ActiveSwarm(
    LiveView view,
    Commands commands,
    TaskLogs logs,
    NetworkCheck networkCheck,
    SwarmHistory history,
    SecretBox secrets,
    ExternalAuthorities external,
    RefusalLog refusals,
    LeaderClient leader,
    IdSource ids,
    SecretDrivers secretDrivers,
    QueryPools questions,
    Optional<LastOutput> output,
    AgentQuestions agents,
    LoginCheck logins,
    TransferProgress progress) {
  /** Creates an instance with the default limits and without stored task output. */
  public ActiveSwarm(
      LiveView view,
      Commands commands,
      TaskLogs logs,
      NetworkCheck networkCheck,
      SwarmHistory history,
      SecretBox secrets,
      ExternalAuthorities external,
      RefusalLog refusals,
      LeaderClient leader,
      IdSource ids) {
    this(
        view,
        commands,
        logs,
        networkCheck,
        history,
        secrets,
        external,
        refusals,
        leader,
        ids,
        SecretDrivers.NONE,
        new QueryPools(Limits.DEFAULT),
        Optional.empty(),
        AgentQuestions.NONE,
        LoginCheck.NONE,
        new TransferProgress());
  }

  public Limits limits() {
    return questions.limits();
  }
}
