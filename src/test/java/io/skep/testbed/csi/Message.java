package io.skep.testbed.csi;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.grpc.Status;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A protobuf message, read and written by field numbers, so that the build needs no protoc. */
record Message(UnknownFieldSet fields) {

  static final Message EMPTY = new Message(UnknownFieldSet.getDefaultInstance());

  static Message parse(ByteString bytes) {
    try {
      return new Message(UnknownFieldSet.parseFrom(bytes));
    } catch (InvalidProtocolBufferException e) {
      throw Status.INTERNAL.withDescription("no protobuf: " + e.getMessage()).asRuntimeException();
    }
  }

  boolean has(int field) {
    return fields.hasField(field);
  }

  long number(int field) {
    List<Long> all = fields.getField(field).getVarintList();
    return all.isEmpty() ? 0 : all.getLast();
  }

  String text(int field) {
    List<String> all = texts(field);
    return all.isEmpty() ? "" : all.getLast();
  }

  List<String> texts(int field) {
    return chunks(field).stream().map(ByteString::toStringUtf8).toList();
  }

  Message message(int field) {
    List<Message> all = messages(field);
    return all.isEmpty() ? EMPTY : all.getLast();
  }

  List<Message> messages(int field) {
    return chunks(field).stream().map(Message::parse).toList();
  }

  Map<String, String> map(int field) {
    Map<String, String> map = new TreeMap<>();
    messages(field).forEach(entry -> map.put(entry.text(1), entry.text(2)));
    return Collections.unmodifiableMap(map);
  }

  Message with(int field, long number) {
    return with(field, Field.newBuilder().addVarint(number));
  }

  Message with(int field, String text) {
    return with(field, Field.newBuilder().addLengthDelimited(ByteString.copyFromUtf8(text)));
  }

  /** Adds a nested message; a second one under the same number makes a repeated field. */
  Message with(int field, Message nested) {
    return with(field, Field.newBuilder().addLengthDelimited(nested.fields.toByteString()));
  }

  Message with(int field, Map<String, String> map) {
    Message result = this;
    for (Map.Entry<String, String> entry : new TreeMap<>(map).entrySet()) {
      result = result.with(field, EMPTY.with(1, entry.getKey()).with(2, entry.getValue()));
    }
    return result;
  }

  private Message with(int field, Field.Builder value) {
    return new Message(fields.toBuilder().mergeField(field, value.build()).build());
  }

  private List<ByteString> chunks(int field) {
    return fields.getField(field).getLengthDelimitedList();
  }
}
