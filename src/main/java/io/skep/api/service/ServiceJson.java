package io.skep.api.service;

import com.fasterxml.jackson.core.JsonGenerator;
import io.skep.api.json.DockerMapper;
import io.skep.api.json.GoTime;
import io.skep.api.json.MetaJson;
import io.skep.entity.service.Service;
import io.skep.model.ServiceId;
import io.skep.model.address.AllocatedAddress;
import io.skep.model.address.ServiceAddresses;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.validation.ServiceSpecs;
import io.skep.model.spec.validation.StrictFields;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Encodes services for the Docker API. An entry's index is its {@code Version.Index}. */
public final class ServiceJson {
  private ServiceJson() {}

  static byte[] render(SwarmView view, ServiceId id, Versioned<Service> entry) {
    return render(view, id, entry, entry.value().spec());
  }

  static byte[] renderWithDefaults(SwarmView view, ServiceId id, Versioned<Service> entry) {
    return render(view, id, entry, ServiceSpecs.withDefaults(entry.value().spec()));
  }

  private static byte[] render(
      SwarmView view, ServiceId id, Versioned<Service> entry, ServiceSpec spec) {
    ServiceAddresses addresses = view.shared().addresses().of(id).orElse(null);
    return DockerMapper.write(json -> write(json, id, entry, spec, addresses));
  }

  private static void write(
      JsonGenerator json,
      ServiceId id,
      Versioned<Service> entry,
      ServiceSpec spec,
      @Nullable ServiceAddresses addresses)
      throws IOException {
    Service service = entry.value();
    json.writeStartObject();
    MetaJson.write(json, id.value(), entry.index(), service.createdAt(), service.updatedAt());
    json.writeObjectField("Spec", StrictFields.parsableByClients(spec));
    if (service.previousSpec() != null) {
      json.writeObjectField("PreviousSpec", StrictFields.parsableByClients(service.previousSpec()));
    }
    writeEndpoint(json, service.spec().endpointSpec(), addresses);
    if (service.updateStatus() != null) {
      json.writeObjectField("UpdateStatus", service.updateStatus());
    }
    if (service.spec().runsToCompletion()) { // a job
      writeJobStatus(json, service);
    }
    json.writeEndObject();
  }

  private static void writeEndpoint(
      JsonGenerator json, @Nullable EndpointSpec spec, @Nullable ServiceAddresses addresses)
      throws IOException {
    json.writeObjectFieldStart("Endpoint");
    json.writeObjectField(
        "Spec", addresses == null || spec == null ? new EndpointSpec(null, null) : spec);
    if (addresses != null && !addresses.ports().isEmpty()) {
      json.writeObjectField("Ports", addresses.ports());
    }
    if (addresses != null && !addresses.virtualIps().isEmpty()) {
      json.writeArrayFieldStart("VirtualIPs");
      for (AllocatedAddress each : addresses.virtualIps()) {
        json.writeStartObject();
        json.writeStringField("NetworkID", each.network().value());
        if (each.address() != null) {
          json.writeStringField("Addr", each.address());
        }
        json.writeEndObject();
      }
      json.writeEndArray();
    }
    json.writeEndObject();
  }

  /** Each revision of a job's spec is an iteration. Revisions count from 1, iterations from 0. */
  private static void writeJobStatus(JsonGenerator json, Service service) throws IOException {
    json.writeObjectFieldStart("JobStatus");
    MetaJson.version(json, "JobIteration", service.revision() - 1);
    json.writeStringField("LastExecution", GoTime.format(service.updatedAt()));
    json.writeEndObject();
  }

  /** Appends the {@code ServiceStatus} field to a service's encoded JSON. */
  static byte[] withStatus(byte[] serviceJson, ServiceStatus status) {
    byte[] statusJson = DockerMapper.bytes(new WithStatus(status));
    byte[] merged = new byte[serviceJson.length + statusJson.length - 1];
    System.arraycopy(serviceJson, 0, merged, 0, serviceJson.length - 1);
    merged[serviceJson.length - 1] = ',';
    System.arraycopy(statusJson, 1, merged, serviceJson.length, statusJson.length - 1);
    return merged;
  }

  @io.skep.model.json.DockerJson
  private record WithStatus(ServiceStatus serviceStatus) {}
}
