package dev.vez.systemtests.harness;

import dev.vez.client.BrokerAddress;

/**
 * A broker process to which clients can connect.
 *
 * @param incarnation number of the process
 * @param address client address, unique in the test run
 */
public record Endpoint(int incarnation, BrokerAddress address) {}
