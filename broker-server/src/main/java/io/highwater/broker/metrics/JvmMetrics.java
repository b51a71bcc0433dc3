package io.highwater.broker.metrics;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ClassLoadingMXBean;
import java.lang.management.CompilationMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/**
 * Metrics of the JVM and the process, with the old and new names of Prometheus' library for Java, which dashboards for
 * Kafka use. If Micrometer has the same name, the metric is in {@link ProcessMeters}.
 */
final class JvmMetrics implements SeriesSource {
    private static final double MS_PER_SECOND = TimeUnit.SECONDS.toMillis(1);
    private static final double NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

    @Override
    public void writeTo(SeriesWriter out) {
        if (out.isForMBeans()) {
            return;
        }
        writeMemory(out);
        writeBuffers(out);
        writeCollections(out);
        writeThreads(out);
        writeClasses(out);
        writeRuntime(out);
        writeProcess(out);
    }

    @SuppressWarnings("deprecation") // dashboards for jmx_exporter have the count of pending finalizations
    private static void writeMemory(SeriesWriter out) {
        memory(out, "used", "Bytes in use", MemoryUsage::getUsed);
        memory(out, "committed", "Bytes taken from the system", MemoryUsage::getCommitted);
        memory(out, "max", "Bytes it may take, -1 if that is not limited", MemoryUsage::getMax);
        String initial = "Bytes asked of the system at the start, -1 if unknown";
        areas(out.gauge("jvm_memory_init_bytes", initial), MemoryUsage::getInit);
        pools(out.gauge("jvm_memory_pool_init_bytes", initial), MemoryUsage::getInit);
        afterCollection(out, "init", initial, MemoryUsage::getInit);
        out.counter("jvm_memory_pool_allocated_bytes_total", "Bytes allocated in the pool, up to the last collection");
        PoolAllocations.OF_JVM.bytesByPool().forEach((pool, bytes) -> out.sample(bytes, "pool", pool));
        out.gauge("jvm_memory_objects_pending_finalization", "Objects that wait for their finalizer")
                .sample((long) ManagementFactory.getMemoryMXBean().getObjectPendingFinalizationCount());
    }

    private static void memory(SeriesWriter out, String what, String help, ToLongFunction<MemoryUsage> value) {
        areas(out.gauge("jvm_memory_bytes_" + what, help), value);
        pools(out.gauge("jvm_memory_pool_" + what + "_bytes", help), value);
        pools(out.gauge("jvm_memory_pool_bytes_" + what, help), value);
        afterCollection(out, what, help, value);
    }

    private static void areas(SeriesWriter family, ToLongFunction<MemoryUsage> value) {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        family.sample(value.applyAsLong(memory.getHeapMemoryUsage()), "area", "heap")
                .sample(value.applyAsLong(memory.getNonHeapMemoryUsage()), "area", "nonheap");
    }

    private static void pools(SeriesWriter family, ToLongFunction<MemoryUsage> value) {
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            family.sample(value.applyAsLong(pool.getUsage()), "pool", pool.getName());
        }
    }

    private static void afterCollection(SeriesWriter out, String what, String help, ToLongFunction<MemoryUsage> value) {
        out.gauge("jvm_memory_pool_collection_" + what + "_bytes", help + ", after the last collection of the pool");
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            MemoryUsage usage = pool.getCollectionUsage();
            if (usage != null) {
                out.sample(value.applyAsLong(usage), "pool", pool.getName());
            }
        }
    }

    private static void writeBuffers(SeriesWriter out) {
        buffers(out, "used_bytes", "Bytes of buffers outside the heap", BufferPoolMXBean::getMemoryUsed);
        buffers(out, "capacity_bytes", "Capacity of buffers outside the heap", BufferPoolMXBean::getTotalCapacity);
        buffers(out, "used_buffers", "Buffers outside the heap", BufferPoolMXBean::getCount);
    }

    private static void buffers(SeriesWriter out, String what, String help, ToLongFunction<BufferPoolMXBean> value) {
        out.gauge("jvm_buffer_pool_" + what, help);
        for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
            out.sample(value.applyAsLong(pool), "pool", pool.getName());
        }
    }

    private static void writeClasses(SeriesWriter out) {
        ClassLoadingMXBean classes = ManagementFactory.getClassLoadingMXBean();
        for (String name : List.of("jvm_classes_loaded", "jvm_classes_currently_loaded")) {
            out.gauge(name, "Classes that are loaded").sample((long) classes.getLoadedClassCount());
        }
        out.counter("jvm_classes_loaded_total", "Classes loaded since the start")
                .sample(classes.getTotalLoadedClassCount());
        out.counter("jvm_classes_unloaded_total", "Classes unloaded since the start")
                .sample(classes.getUnloadedClassCount());
    }

    private static void writeRuntime(SeriesWriter out) {
        out.gauge("jvm_runtime_info", "The version of the JVM")
                .sample(
                        1L,
                        "runtime",
                        System.getProperty("java.runtime.name", "unknown"),
                        "vendor",
                        System.getProperty("java.vm.vendor", "unknown"),
                        "version",
                        Runtime.version().toString());
        CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
        if (compiler != null && compiler.isCompilationTimeMonitoringSupported()) {
            out.counter("jvm_compilation_time_seconds_total", "Time spent in just-in-time compilation")
                    .sample(compiler.getTotalCompilationTime() / MS_PER_SECOND);
        }
    }

    private static void writeCollections(SeriesWriter out) {
        out.family("jvm_gc_collection_seconds", "summary", "Time spent in collections");
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            out.part("_count", collector.getCollectionCount(), "gc", collector.getName());
            out.part("_sum", collector.getCollectionTime() / MS_PER_SECOND, "gc", collector.getName());
        }
    }

    private static void writeThreads(SeriesWriter out) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        out.gauge("jvm_threads_current", "Live threads").sample((long) threads.getThreadCount());
        out.gauge("jvm_threads_daemon", "Live daemon threads").sample((long) threads.getDaemonThreadCount());
        out.gauge("jvm_threads_peak", "Most threads that were live at once")
                .sample((long) threads.getPeakThreadCount());
        long[] deadlocked = threads.findDeadlockedThreads();
        out.gauge("jvm_threads_deadlocked", "Threads that wait for each other for ever")
                .sample(deadlocked == null ? 0L : deadlocked.length);
        // These are among the deadlocked threads, and each search stops the JVM for a moment.
        long[] onMonitors = deadlocked == null ? null : threads.findMonitorDeadlockedThreads();
        out.gauge("jvm_threads_deadlocked_monitor", "Deadlocked threads that wait for object monitors")
                .sample(onMonitors == null ? 0L : onMonitors.length);
        out.counter("jvm_threads_started_total", "Threads started since the start")
                .sample(threads.getTotalStartedThreadCount());
        ThreadInfo[] infos = threads.getThreadInfo(threads.getAllThreadIds());
        out.gauge("jvm_threads_state", "Live threads by state");
        for (Thread.State state : Thread.State.values()) {
            long count = Arrays.stream(infos)
                    .filter(info -> info != null && info.getThreadState() == state)
                    .count();
            out.sample(count, "state", state.name());
        }
    }

    private static void writeProcess(SeriesWriter out) {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean process) {
            out.counter("process_cpu_seconds_total", "Processor time of the process")
                    .sample(process.getProcessCpuTime() / NANOS_PER_SECOND);
            out.gauge("process_open_fds", "Open files and sockets").sample(process.getOpenFileDescriptorCount());
            out.gauge("process_max_fds", "Most files and sockets that may be open")
                    .sample(process.getMaxFileDescriptorCount());
        }
        if (ProcessStatus.isKnown()) {
            out.gauge("process_resident_memory_bytes", "Memory of the process that is in RAM")
                    .sample(ProcessStatus.value("VmRSS"));
            out.gauge("process_virtual_memory_bytes", "Virtual memory of the process")
                    .sample(ProcessStatus.value("VmSize"));
        }
    }
}
