package dev.vez.domain.effect;

import dev.vez.domain.id.QueueId;

/** Asks the leader to run a queue's {@code on_enqueue} script on its existing messages. */
public record RekeyNeeded(QueueId queue) implements Effect {}
