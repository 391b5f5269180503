package dev.vez.adapters.http.sqs;

import com.google.gson.JsonObject;
import org.eclipse.jetty.http.HttpFields;

/** How requests and responses are encoded. */
sealed interface SqsProtocol permits SqsProtocol.Json, QueryProtocol {

  /** Media type of responses. */
  String mediaType();

  /** Returns the body of a response. */
  String write(JsonObject result);

  /** Returns the body of an error, and adds the headers that it needs. */
  String write(SqsError error, HttpFields.Mutable headers);

  /** AWS JSON 1.0, which SDKs have used since late 2023. */
  record Json() implements SqsProtocol {

    static final String MEDIA_TYPE = "application/x-amz-json-1.0";

    @Override
    public String mediaType() {
      return MEDIA_TYPE;
    }

    @Override
    public String write(JsonObject result) {
      return result.toString();
    }

    @Override
    public String write(SqsError error, HttpFields.Mutable headers) {
      headers.put(
          "x-amzn-query-error",
          error.oldName() + (error.isFaultOfClient() ? ";Sender" : ";Receiver"));
      JsonObject json = new JsonObject();
      json.addProperty("__type", "com.amazonaws.sqs#" + error.name());
      json.addProperty("message", error.text());
      return json.toString();
    }
  }
}
