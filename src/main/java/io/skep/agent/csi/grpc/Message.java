package io.skep.agent.csi.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.skep.agent.csi.DriverException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An immutable protobuf message whose fields are accessed by number. Skep uses too little of CSI to
 * justify generated code. As in proto3, zero and empty strings are not written, and the last value
 * of a scalar field wins.
 */
record Message(UnknownFieldSet fields) {
  static final Message EMPTY = new Message(UnknownFieldSet.getDefaultInstance());

  static Message parse(ByteString bytes) {
    try {
      return new Message(UnknownFieldSet.parseFrom(bytes));
    } catch (InvalidProtocolBufferException e) {
      throw new DriverException("the driver's answer is not one of CSI: " + e.getMessage());
    }
  }

  Message and(int field, long number) {
    return number == 0 ? this : and(field, UnknownFieldSet.Field.newBuilder().addVarint(number));
  }

  Message and(int field, @Nullable String text) {
    return text == null || text.isEmpty() ? this : and(field, ByteString.copyFromUtf8(text));
  }

  Message and(int field, Message part) {
    return and(field, part.fields.toByteString());
  }

  Message and(int field, List<Message> parts) {
    Message all = this;
    for (Message part : parts) {
      all = all.and(field, part);
    }
    return all;
  }

  Message and(int field, Map<String, String> map) {
    return and(
        field,
        map.entrySet().stream()
            .map(it -> EMPTY.and(1, it.getKey()).and(2, it.getValue()))
            .toList());
  }

  private Message and(int field, ByteString bytes) {
    return and(field, UnknownFieldSet.Field.newBuilder().addLengthDelimited(bytes));
  }

  private Message and(int field, UnknownFieldSet.Field.Builder value) {
    return new Message(fields.toBuilder().mergeField(field, value.build()).build());
  }

  long number(int field) {
    List<Long> all = fields.getField(field).getVarintList();
    return all.isEmpty() ? 0 : all.getLast();
  }

  String text(int field) {
    List<ByteString> all = fields.getField(field).getLengthDelimitedList();
    return all.isEmpty() ? "" : all.getLast().toStringUtf8();
  }

  List<Message> parts(int field) {
    return fields.getField(field).getLengthDelimitedList().stream().map(Message::parse).toList();
  }

  Optional<Message> part(int field) {
    return parts(field).reversed().stream().findFirst();
  }

  Map<String, String> map(int field) {
    Map<String, String> map = new TreeMap<>();
    parts(field).forEach(entry -> map.put(entry.text(1), entry.text(2)));
    return map;
  }
}
