/**
 * Three brokers on a network with broken links, in one thread and with the product's default times. The classes that
 * decide are the real ones. Those here stand in for what acts on them in the broker, and for TCP and the quorum.
 *
 * <p>Left out: clients reach all brokers, links are dead and never slow, and the metadata log has a disk of its own that
 * neither hangs nor fills.
 */
package io.highwater.replication.simulation.links;
