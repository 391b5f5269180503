package dev.vez.domain.effect;

import dev.vez.domain.id.QueueId;

/** Asks the leader to run the {@code on_enqueue} script of a queue for messages that it has. */
public record RekeyNeeded(QueueId queue) implements Effect {}
