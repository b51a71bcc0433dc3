package io.highwater.itests.limits;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import javax.management.MBeanServerConnection;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** The memory of a JVM that the test has started. */
final class JvmMemory implements AutoCloseable {
    private final JMXConnector connector;
    private final MemoryMXBean heap;
    private final BufferPoolMXBean direct;

    @SuppressWarnings("BanJNDI") // the address is that of the test's own process
    JvmMemory(long pid) throws IOException, AttachNotSupportedException {
        VirtualMachine machine = VirtualMachine.attach(Long.toString(pid));
        try {
            connector = JMXConnectorFactory.connect(new JMXServiceURL(machine.startLocalManagementAgent()));
        } finally {
            machine.detach();
        }
        MBeanServerConnection beans = connector.getMBeanServerConnection();
        heap = ManagementFactory.getPlatformMXBean(beans, MemoryMXBean.class);
        direct = ManagementFactory.newPlatformMXBeanProxy(
                beans, "java.nio:type=BufferPool,name=direct", BufferPoolMXBean.class);
    }

    /** After a full collection. */
    long heapBytes() {
        heap.gc();
        return heap.getHeapMemoryUsage().getUsed();
    }

    long directBytes() {
        return direct.getMemoryUsed();
    }

    @Override
    public void close() throws IOException {
        connector.close();
    }
}
