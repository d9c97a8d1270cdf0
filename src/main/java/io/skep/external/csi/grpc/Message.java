package io.skep.external.csi.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.skep.external.csi.DriverException;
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
      throw new DriverException(
          "the driver's response is not a valid CSI message: " + e.getMessage());
    }
  }

  Message with(int field, long number) {
    return number == 0 ? this : with(field, UnknownFieldSet.Field.newBuilder().addVarint(number));
  }

  Message with(int field, @Nullable String text) {
    return text == null || text.isEmpty() ? this : with(field, ByteString.copyFromUtf8(text));
  }

  Message with(int field, Message nested) {
    return with(field, nested.fields.toByteString());
  }

  Message with(int field, List<Message> elements) {
    Message all = this;
    for (Message nested : elements) {
      all = all.with(field, nested);
    }
    return all;
  }

  Message with(int field, Map<String, String> map) {
    return with(
        field,
        map.entrySet().stream()
            .map(it -> EMPTY.with(1, it.getKey()).with(2, it.getValue()))
            .toList());
  }

  private Message with(int field, ByteString bytes) {
    return with(field, UnknownFieldSet.Field.newBuilder().addLengthDelimited(bytes));
  }

  private Message with(int field, UnknownFieldSet.Field.Builder value) {
    return new Message(fields.toBuilder().mergeField(field, value.build()).build());
  }

  long number(int field) {
    List<Long> all = fields.getField(field).getVarintList();
    return all.isEmpty() ? 0 : all.getLast();
  }

  String string(int field) {
    List<ByteString> all = fields.getField(field).getLengthDelimitedList();
    return all.isEmpty() ? "" : all.getLast().toStringUtf8();
  }

  List<Message> messages(int field) {
    return fields.getField(field).getLengthDelimitedList().stream().map(Message::parse).toList();
  }

  Optional<Message> message(int field) {
    return messages(field).reversed().stream().findFirst();
  }

  Map<String, String> map(int field) {
    Map<String, String> map = new TreeMap<>();
    messages(field).forEach(entry -> map.put(entry.string(1), entry.string(2)));
    return map;
  }
}
