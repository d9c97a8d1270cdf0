package io.skep.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.PrototypeMarshaller;
import org.junit.jupiter.api.Test;

/**
 * Raft trusts the sender that a message contains, so it must be checked against the certificate.
 */
final class PeerAuthenticatorTest {

  /**
   * Reads the messages from Ratis' service definition, so that those of later versions are
   * included.
   */
  @Test
  void everyMessageBetweenManagersIsHeardInTheNameOfItsSenderAlone() {
    List<String> heard = new ArrayList<>();
    for (MethodDescriptor<?, ?> method :
        RaftServerProtocolServiceGrpc.getServiceDescriptor().getMethods()) {
      Message message = inNameOf("m1", method);
      assertThat(PeerAuthenticator.isSentBy("m1", message)).as(method.getFullMethodName()).isTrue();
      assertThat(PeerAuthenticator.isSentBy("m2", message))
          .as(method.getFullMethodName())
          .isFalse();
      heard.add(String.valueOf(method.getBareMethodName()));
    }
    assertThat(heard).contains("requestVote", "appendEntries", "installSnapshot");
  }

  private static Message inNameOf(String member, MethodDescriptor<?, ?> method) {
    PrototypeMarshaller<?> wire = (PrototypeMarshaller<?>) method.getRequestMarshaller();
    Message.Builder message = ((Message) wire.getMessagePrototype()).newBuilderForType();
    return message
        .setField(
            message.getDescriptorForType().findFieldByName("serverRequest"),
            RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8(member))
                .build())
        .build();
  }

  @Test
  void aMessageForTheFormerOwnerOfAnAddressIsNotAnswered() {
    var header = RaftRpcRequestProto.newBuilder().setReplyId(ByteString.copyFromUtf8("m2"));
    var entries = AppendEntriesRequestProto.newBuilder().setServerRequest(header).build();
    assertThat(PeerAuthenticator.isAddressedTo("m2", entries)).isTrue();
    assertThat(PeerAuthenticator.isAddressedTo("m3", entries)).isFalse();
  }
}
