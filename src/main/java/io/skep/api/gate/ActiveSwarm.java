package io.skep.api.gate;

import io.skep.audit.output.FailedTaskOutput;
import io.skep.ca.ExternalCaClients;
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

/**
 * The parts of the daemon that serve the API while this node is a manager. {@code refusals} audits
 * refused commands, {@code agents} queries nodes, {@code loginCheck} tests registry credentials,
 * and {@code progress} tracks transfers of images and volumes between nodes.
 */
public record ActiveSwarm(
    LiveView view,
    Commands commands,
    TaskLogs logs,
    NetworkCheck networkCheck,
    SwarmHistory history,
    SecretBox secretBox,
    ExternalCaClients externalCas,
    RefusalLog refusals,
    LeaderClient leader,
    IdSource ids,
    SecretDrivers secretDrivers,
    QueryPools queryPools,
    Optional<FailedTaskOutput> failedTaskOutput,
    AgentQuestions agents,
    LoginCheck loginCheck,
    TransferProgress progress) {
  /** Creates an instance with the default limits and without stored task output. */
  public ActiveSwarm(
      LiveView view,
      Commands commands,
      TaskLogs logs,
      NetworkCheck networkCheck,
      SwarmHistory history,
      SecretBox secretBox,
      ExternalCaClients externalCas,
      RefusalLog refusals,
      LeaderClient leader,
      IdSource ids) {
    this(
        view,
        commands,
        logs,
        networkCheck,
        history,
        secretBox,
        externalCas,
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
    return queryPools.limits();
  }
}
