package dev.vez.client;

/**
 * A validated message that is published later; see {@link VezClient#prepare}.
 *
 * @param message has an encoded copy of the payload, and its final unique key
 * @param handle has the status {@link Published.Status#PENDING}, and finds the message once it is
 *     published
 */
public record PreparedMessage(Message message, Published handle) {}
