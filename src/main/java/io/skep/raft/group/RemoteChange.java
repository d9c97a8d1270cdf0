package io.skep.raft.group;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.retry.RetryPolicies;

/** Sends a Raft membership change from a follower to the leader, through a Ratis client. */
record RemoteChange(RaftProperties properties, Parameters parameters, RaftGroupId group) {
  /** Changes the members if they are still those in {@code from}, and waits for the reply. */
  RaftClientReply change(RaftPeer leader, Collection<RaftPeer> from, Collection<RaftPeer> to)
      throws IOException {
    try (var client =
        RaftClient.newBuilder()
            .setProperties(properties)
            .setParameters(parameters)
            .setRaftGroup(RaftGroup.valueOf(group, to))
            .setLeaderId(leader.getId())
            .setRetryPolicy(RetryPolicies.noRetry())
            .build()) {
      return client.admin().setConfiguration(arguments(from, to));
    }
  }

  static SetConfigurationRequest.Arguments arguments(
      Collection<RaftPeer> from, Collection<RaftPeer> to) {
    return SetConfigurationRequest.Arguments.newBuilder()
        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
        .setServersInCurrentConf(List.copyOf(from))
        .setServersInNewConf(List.copyOf(to))
        .build();
  }
}
