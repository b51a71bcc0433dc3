import com.yammer.metrics.core.Gauge;
import com.yammer.metrics.core.Metric;
import com.yammer.metrics.core.MetricName;
import com.yammer.metrics.core.MetricsRegistryListener;
import java.util.Timer;
import java.util.TimerTask;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;

/** Prints the gauge from which Strimzi's agent learns that a broker is ready. */
public final class StateAgent implements MetricsRegistryListener {
    private final Timer timer = new Timer(true);

    public static void premain(String options) {
        KafkaYammerMetrics.defaultRegistry().addListener(new StateAgent());
    }

    @Override
    public void onMetricAdded(MetricName name, Metric metric) {
        if (name.getMBeanName().equals("kafka.server:type=KafkaServer,name=BrokerState")) {
            timer.schedule(printer((Gauge<?>) metric), 0, 200);
        }
    }

    @Override
    public void onMetricRemoved(MetricName name) {}

    private static TimerTask printer(Gauge<?> state) {
        return new TimerTask() {
            @Override
            public void run() {
                System.out.println("agent: state " + (Byte) state.value());
            }
        };
    }
}
