package io.ringfence.benchmarks.ringfence;

/** Like {@link RingfenceEntitiesPeer}, but with eight partitions. */
public final class RingfencePartitionsPeer extends RingfenceEntitiesPeer {
    /** Runs a node, like {@link Value#main}. */
    public static void main(String[] arguments) throws InterruptedException {
        Value.start(Value.group().withPartitions(8), arguments);
    }

    @Override
    Class<?> application() {
        return RingfencePartitionsPeer.class;
    }
}
