# What the programs have in common; sourced by `run`. A file in programs/ sets `program` (name and version) and `checks`
# (what must come out), and defines two functions: `prepare` downloads the program, `check` runs it and fails if the
# result is wrong. The broker is at $servers, free ports begin at $port, and $work is an empty directory.
BROKERS=${BROKERS:-kafka highwater}
BASE_PORT=${BASE_PORT:-27100}
kafka_version=4.4.0
highwater=${HIGHWATER:-$home/../../bin/highwater}
cache=$home/target
export LC_ALL=C.UTF-8
port=$((BASE_PORT + 4)) # the first four are for two brokers
servers=127.0.0.1:$BASE_PORT
limit=400    # seconds for one program with one broker
patience=120 # seconds to wait for one result

# For programs that run briefly: the first compiler is enough. What they unpack is removed with $work.
java_options=(-Xmx768m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "-Djava.io.tmpdir=${work:-/tmp}")
java=(java "${java_options[@]}")
kafka=("${java[@]}" -cp "$home/../kafka-reference/target/lib/*")

fail() { echo "$*" >&2; exit 1; }

# ---- downloads ----

maven() {
    mkdir -p "$cache"
    "${HIGHWATER_MVN:-$home/../../mvnw}" -B -ntp -Dstyle.color=never "$@" > "$cache/maven.log" 2>&1 ||
        fail "Maven failed: $(grep -m 1 '^\[ERROR\]' "$cache/maven.log")"
}

dependency_plugin=org.apache.maven.plugins:maven-dependency-plugin:3.11.0

# Downloads one file, and prints its path.
artifact() { # GROUP:ARTIFACT:VERSION:TYPE:CLASSIFIER
    local group name version type classifier file
    IFS=: read -r group name version type classifier <<< "$1"
    file=$cache/$name-$version-$classifier.$type
    [ -e "$file" ] || maven "$dependency_plugin:copy" "-Dartifact=$1" "-DoutputDirectory=$cache"
    echo "$file"
}

# Downloads libraries with all that they need, and prints their directory.
jars() { # GROUP:ARTIFACT:VERSION...
    local directory coordinates group name version
    directory=$cache/jars-$(cksum <<< "$*" | cut -d ' ' -f 1)
    if [ ! -e "$directory/complete" ]; then
        mkdir -p "$directory"
        {
            echo '<project><modelVersion>4.0.0</modelVersion><groupId>jars</groupId><artifactId>jars</artifactId>'
            echo '<version>1</version><packaging>pom</packaging><dependencies>'
            for coordinates in "$@"; do
                IFS=: read -r group name version <<< "$coordinates"
                echo "<dependency><groupId>$group</groupId><artifactId>$name</artifactId>"
                echo "<version>$version</version></dependency>"
            done
            echo '</dependencies></project>'
        } > "$directory/pom.xml"
        maven -f "$directory/pom.xml" "$dependency_plugin:copy-dependencies" -DincludeScope=runtime \
            "-DoutputDirectory=$directory/lib"
        touch "$directory/complete"
    fi
    echo "$directory/lib"
}

# Installs a package of Debian if its command is missing. It fails rather than replace one, such as the system's logger.
need() { # COMMAND PACKAGE...
    local command=$1
    shift
    if PATH=$PATH:/usr/sbin command -v "$command" > /dev/null; then return; fi
    if [ "$(id -u)" != 0 ] || ! command -v apt-get > /dev/null; then fail "$command is missing: apt install $*"; fi
    apt-get update >&2
    DEBIAN_FRONTEND=noninteractive apt-get install -y --no-remove --no-install-recommends "$@" >&2
}

# Compiles a Java program, and prints the class path to run it.
compiled() { # FILE DIRECTORY_OF_JARS
    javac -parameters -proc:none -nowarn -d "$work/classes" -cp "$2/*" "$1" >&2
    echo "$work/classes:$2/*"
}

# ---- processes ----

# Starts a process in the background. Its output is in $work/NAME.log.
start() { # NAME COMMAND...
    local name=$1
    shift
    "$@" >> "$work/$name.log" 2>&1 &
    echo $! > "$work/$name.pid"
}

# Ends a process, and waits until it has ended.
stop() { # NAME [SIGNAL]
    local pid
    pid=$(cat "$work/$1.pid")
    kill "-${2:-TERM}" "$pid"
    wait "$pid" 2> /dev/null || true
}

# Called when a run ends, before all its processes are killed.
clean_up() { :; }

# ---- brokers ----

prepare_brokers() {
    need kcat kcat
    need curl curl
    [ -d "$home/../kafka-reference/target/lib" ] || maven -f "$home/../kafka-reference/pom.xml" package
    "$highwater" version > /dev/null # builds it if needed
}

# Starts a broker of the tested kind on this port and the next one, and waits until it answers.
start_broker() { # NAME PORT
    local settings=$work/$1.properties
    cat > "$settings" << END
node.id=1
process.roles=broker,controller
listeners=PLAINTEXT://127.0.0.1:$2,CONTROLLER://127.0.0.1:$(($2 + 1))
controller.listener.names=CONTROLLER
controller.quorum.bootstrap.servers=127.0.0.1:$(($2 + 1))
log.dirs=$work/$1-data
offsets.topic.replication.factor=1
offsets.topic.num.partitions=5
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
transaction.state.log.num.partitions=5
group.initial.rebalance.delay.ms=0
END
    if [ "$broker" = kafka ]; then
        "${kafka[@]}" kafka.tools.StorageTool format --standalone --cluster-id SGlnaHdhdGVyRm9yZWlnbg --config "$settings"
        start "$1" "${kafka[@]}" kafka.Kafka "$settings"
    else
        start "$1" env "JAVA_OPTS=-Djava.io.tmpdir=$work" \
            "$highwater" start -c "$settings" --set highwater.http.port=-1
    fi
    await kcat -b "127.0.0.1:$2" -L -m 1
}

create_topic() { # NAME PARTITIONS [OPTION]...
    local name=$1 partitions=$2
    shift 2
    "${kafka[@]}" org.apache.kafka.tools.TopicCommand --bootstrap-server "$servers" --create --topic "$name" \
        --partitions "$partitions" "$@"
}

# Writes each line of the standard input as a record.
write() { # TOPIC [OPTION]...
    local topic=$1
    shift
    kcat -b "$servers" -P -t "$topic" "$@"
}

# Prints the values of all committed records; the order is that of one partition.
read_all() { # TOPIC [OPTION]...
    local topic=$1
    shift
    kcat -b "$servers" -C -t "$topic" -o beginning -e -q "$@"
}

count() { read_all "$1" | wc -l; }

# ---- Kafka Connect ----

prepare_connect() { # VERSION
    connect=$(jars "org.apache.kafka:connect-runtime:$1" org.slf4j:slf4j-simple:1.7.36)
    connect_url=http://127.0.0.1:$port
}

# Starts a worker, and waits until it answers.
start_connect() { # DIRECTORY_OF_PLUGINS
    cat > "$work/connect.properties" << END
bootstrap.servers=$servers
group.id=connect
listeners=$connect_url
plugin.path=$1
config.storage.topic=connect-configs
offset.storage.topic=connect-offsets
status.storage.topic=connect-status
config.storage.replication.factor=1
offset.storage.replication.factor=1
offset.storage.partitions=5
status.storage.replication.factor=1
key.converter=org.apache.kafka.connect.json.JsonConverter
key.converter.schemas.enable=false
value.converter=org.apache.kafka.connect.json.JsonConverter
value.converter.schemas.enable=false
session.timeout.ms=6000
heartbeat.interval.ms=2000
offset.flush.interval.ms=1000
END
    start connect "${java[@]}" -cp "$connect/*" org.apache.kafka.connect.cli.ConnectDistributed \
        "$work/connect.properties"
    await curl -sf "$connect_url/connectors"
}

connector() { # NAME SETTINGS_AS_JSON
    await curl -sf -X PUT -H 'Content-Type: application/json' -d "$2" \
        "$connect_url/connectors/$1/config"
}

# ---- word counts ----

# Prints lines of text; each word of the last column is in every fifth of them.
lines() { # NUMBER
    awk -v lines="$1" 'BEGIN { for (i = 0; i < lines; i++) print "leader epoch word" i % 5 }'
}

# Prints each word with its count in so many lines.
word_counts() { # NUMBER_OF_LINES
    echo "epoch $1"
    echo "leader $1"
    printf "word%d $(($1 / 5))\n" {0..4}
}

# Prints each key of a topic with its last value.
last_counts() { # TOPIC [OPTION]...
    read_all "$@" -f '%k %s\n' | awk '{ last[$1] = $2 } END { for (key in last) print key, last[key] }' | sort
}

# ---- results ----

# Waits until a command succeeds.
await() { # COMMAND...
    local end=$((SECONDS + patience))
    until "$@" > /dev/null 2>&1; do
        [ $SECONDS -lt $end ] || fail "still fails after $patience s: $*"
        sleep 0.3
    done
}

# Prints the end of a text on one line.
brief() { tr '\n' ' ' <<< "$1" | tail -c 200; }

# Waits until a command prints what is expected.
expect() { # EXPECTED COMMAND...
    local expected=$1 printed='' end=$((SECONDS + patience))
    shift
    until printed=$("$@" 2> /dev/null || true) && [ "$printed" = "$expected" ]; do
        [ $SECONDS -lt $end ] || fail "$*: expected '$(brief "$expected")', got '$(brief "$printed")'"
        sleep 0.3
    done
}
