"""schemas.py HIGHWATER SERVERS REGISTRY FOLDER: compares what confluent-kafka and Highwater decode and encode."""

import base64
import datetime as dt
import json
import subprocess
import sys
import uuid
from decimal import Decimal
from pathlib import Path

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.confluent import meta_pb2
from confluent_kafka.schema_registry.confluent.types import decimal_pb2
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory, text_format
from google.protobuf import struct_pb2, timestamp_pb2, wrappers_pb2
from google.protobuf.message import Message
from google.type import date_pb2, money_pb2

highwater, servers, url, folder = sys.argv[1:]
registry = SchemaRegistryClient(
    {"url": url, "basic.auth.user.info": "shop:password", "ssl.ca.location": str(Path(folder, "ca.pem"))}
)
producer = Producer({"bootstrap.servers": servers})
expected: dict[str, list[dict[str, object]]] = {}
readers: dict[str, list] = {}
NAMING = {"subject.name.strategy.type": "TOPIC"}


def plain(value):
    """The form that the manual promises for a value of the library."""
    if isinstance(value, Message):
        return of_message(value)
    if isinstance(value, dict):
        return {name: plain(each) for name, each in value.items()}
    if isinstance(value, list):
        return [plain(each) for each in value]
    if isinstance(value, (dt.date, dt.time)):
        return value.isoformat().replace("+00:00", "Z").replace("000Z", "Z")
    if isinstance(value, bytes):
        return base64.b64encode(value).decode()
    if isinstance(value, float):
        return Decimal(repr(value))
    return str(value) if isinstance(value, uuid.UUID) else value


def of_message(message):
    name = message.DESCRIPTOR.full_name
    if name == "confluent.type.Decimal":
        return Decimal(f"{int.from_bytes(message.value, 'big', signed=True)}e{-message.scale}")
    if name == "google.type.Date":
        return plain(dt.date(message.year, message.month, message.day))
    if name.startswith("google.protobuf."):
        return message.value if name.endswith("64Value") else plain(json_format.MessageToDict(message))
    fields = [each for each in message.DESCRIPTOR.fields if not each.has_presence or message.HasField(each.name)]
    return {each.name: of_field(each, getattr(message, each.name)) for each in fields}


def of_field(field, value):
    if field.message_type and field.message_type.GetOptions().map_entry:
        return {str(key): plain(each) for key, each in value.items()}
    if field.enum_type:
        return field.enum_type.values_by_number[value].name
    return plain(list(value) if field.is_repeated else value)


def send(topic, value, write, read, key=None, schema_id=None):
    """A key is written like the value, unless it is bytes. The id of the value can be replaced."""
    stored = {"key": key}
    decoded = {}
    for field, part in (("key", key), ("value", value)):
        if part is not None and not isinstance(part, bytes):
            stored[field] = write(part, SerializationContext(topic, field))
            decoded[field] = plain(read(stored[field], SerializationContext(topic, field)))
    if schema_id:
        stored["value"] = b"\0" + schema_id.to_bytes(4, "big") + stored["value"][5:]
    producer.produce(topic, partition=0, **stored)
    expected.setdefault(topic, []).append(decoded)
    readers.setdefault(topic, []).append(read)


def record(name, /, **fields):
    return {"type": "record", "name": name, "fields": [{"name": each, "type": fields[each]} for each in fields]}


def register(subject, kind, text, *references):
    text = text if isinstance(text, str) else json.dumps(text)
    schema = Schema(text, kind, [SchemaReference(each, each, 1) for each in references])
    return schema, registry.register_schema(subject, schema)


def avro():
    def logical(kind, meaning, **more):
        return {"type": kind, "logicalType": meaning, **more}

    register("Country", "AVRO", {"type": "enum", "name": "Country", "symbols": ["DE", "JP"]})
    register("Address", "AVRO", record("Address", city="string", country="Country"), "Country")
    at = dt.datetime(1969, 7, 20, 20, 17, 40, 123456, dt.timezone.utc)
    fields = {
        "customer": ("long", 2**63 - 1),
        "name": (["null", "string"], 'Zoë "Ü" 😀\n'),
        "either": (["null", "int", {"type": "array", "items": "double"}], [0.1, -1e300]),
        "total": (logical("bytes", "decimal", precision=28, scale=9), Decimal("-1234567890123456789.000000001")),
        "fee": (logical("fixed", "decimal", name="Fee", size=4, precision=8, scale=2), Decimal("0.50")),
        "day": (logical("int", "date"), at.date()),
        "time": (logical("long", "time-micros"), at.time()),
        "millis": (logical("long", "timestamp-millis"), at.replace(year=2027, microsecond=123000)),
        "micros": (logical("long", "timestamp-micros"), at),
        "local": (logical("long", "local-timestamp-micros"), at.replace(tzinfo=None)),
        "id": (logical("string", "uuid"), uuid.UUID(int=7)),
        "raw": ("bytes", b"\0\xff"),
        "flags": ({"type": "map", "values": "boolean"}, {"a": True, "b": False}),
        "to": ("Address", {"city": "京都", "country": "JP"}),
    }
    read = AvroDeserializer(registry, conf=NAMING)
    for version in (fields, {**fields, "added": (["null", "float"], 1.5)}):
        types = record("Order", **{name: each[0] for name, each in version.items()})
        schema, _ = register("avro-value", "AVRO", types, "Address")
        order = {name: each[1] for name, each in version.items()}
        write = AvroSerializer(registry, schema, conf=NAMING)
        send("avro", order, write, read, key=(2**24 + 2).to_bytes(8, "big"))
        send("avro", {**order, "name": None, "either": -7}, write, read, key=b"plain")
    write = AvroSerializer(registry, json.dumps(record("Id", id="int")), conf=NAMING)
    send("avro-keys", {"id": 1}, write, read, key={"id": 100_000})  # a key of eight bytes


PROTOS = {
    "shop/address.proto": """
        syntax = "proto2"; package shop;
        message Address { required string city = 1; optional int32 floor = 2 [default = -1]; repeated int32 codes = 3;
            optional group Door = 4 { optional string bell = 5; } extensions 100 to max; }""",
    "shop/order.proto": """
        syntax = "proto3"; package shop; // a comment with a {
        import "shop/address.proto"; import "confluent/meta.proto"; import "confluent/types/decimal.proto";
        import "google/protobuf/struct.proto"; import "google/protobuf/timestamp.proto";
        import "google/protobuf/wrappers.proto"; import "google/type/date.proto"; import "google/type/money.proto";
        option java_package = "shop//;}";
        message First { message Line { string item = 1; sint32 count = 2; } }
        message Order {
            enum State { NEW = 0; PAID = 0x1; LOST = -1; reserved 5; }
            uint64 customer = 1; Address to = 2; repeated First.Line lines = 3; map<int64, .shop.First.Line> by_id = 4;
            /* } */ oneof pay { string card = 5; fixed32 cash = 6; } optional bool gift = 7; State state = 8;
            confluent.type.Decimal total = 9 [(confluent.field_meta) = { params: [{ key: "scale", value: "2" }] }];
            google.protobuf.Timestamp at = 10; google.protobuf.Int64Value points = 11; google.protobuf.Struct more = 12;
            google.type.Date day = 13; google.type.Money fee = 14; repeated double weights = 15; bytes raw = 16;
            sfixed64 debt = 17; float share = 18; Order parent = 19; ADDED
        }""",
}
ORDER = r"""
    customer: 18446744073709551615 to { city: "京都" codes: [1, -2] Door { bell: "b" } } lines { item: "a" count: -3 }
    lines {} by_id { key: -5 value { item: "b" } } cash: 4294967295 gift: false state: LOST
    total { value: "\xfb\x2e" scale: 2 } at { seconds: 1800000000 nanos: 5000 } points { value: 9007199254740993 }
    more { fields { key: "a" value { list_value { values { null_value: NULL_VALUE } values { string_value: "x" } } } } }
    day { year: 2027 month: 1 day: 6 } fee { currency_code: "EUR" units: 3 } weights: [0.1, 2] raw: "\xff"
    debt: -9 share: 0.25 parent { card: "" }"""


def compiled(texts):
    known = descriptor_pb2.FileDescriptorSet()
    for each in (descriptor_pb2, struct_pb2, timestamp_pb2, wrappers_pb2, date_pb2, money_pb2, meta_pb2, decimal_pb2):
        each.DESCRIPTOR.CopyToProto(known.file.add())
    Path(folder, "known").write_bytes(known.SerializeToString())
    Path(folder, "shop").mkdir(exist_ok=True)
    for name, text in texts.items():
        Path(folder, name).write_text(text)
    options = ["--descriptor_set_in=known", "-I.", "--include_imports", "-oall"]
    subprocess.run(["protoc", *options, *texts], cwd=folder, check=True)
    pool = descriptor_pool.DescriptorPool()
    for file in descriptor_pb2.FileDescriptorSet.FromString(Path(folder, "all").read_bytes()).file:
        pool.Add(file)
    return lambda name: message_factory.GetMessageClass(pool.FindMessageTypeByName(name))


def protobuf():
    register("text/address", "PROTOBUF", PROTOS["shop/address.proto"])
    for field, value in (("", ""), ("string note = 20;", ' note: "new"')):
        texts = {name: text.replace("ADDED", field) for name, text in PROTOS.items()}
        type_of = compiled(texts)
        # Java's serializer registers the text.
        address = SchemaReference("shop/address.proto", "text/address", 1)
        of_text = registry.register_schema("proto-text-value", Schema(texts["shop/order.proto"], "PROTOBUF", [address]))
        for name, content in (("Order", ORDER + value), ("Order", ""), ("First", ""), ("First.Line", "count: 4")):
            kind = type_of("shop." + name)
            write = ProtobufSerializer(kind, registry, NAMING)
            read = ProtobufDeserializer(kind, NAMING)
            send("proto", text_format.Parse(content, kind()), write, read, key=text_format.Parse(content, kind()))
            send("proto-text", text_format.Parse(content, kind()), write, read, schema_id=of_text)


def json_schema():
    register("place.json", "JSON", {"type": "object", "properties": {"city": {"type": "string"}}})
    properties = {"customer": {"type": "integer"}, "to": {"$ref": "place.json"}}
    for version in (properties, {**properties, "note": {"type": ["null", "string"]}}):
        schema, _ = register("json-value", "JSON", {"title": "Order", "properties": version}, "place.json")
        order = {"customer": 2**63 - 1, "to": {"city": "京都"}, "note": None, "weights": [0.1]}
        send("json", order, JSONSerializer(schema, registry, conf=NAMING), JSONDeserializer(None, None, registry, NAMING))


def run(*words, lines=None):
    command = [highwater, *words, "--json", "--command-config", str(Path(folder, "client.properties"))]
    done = subprocess.run(command, input=lines, capture_output=True, text=True, check=False)
    if done.returncode or done.stderr:
        sys.exit(f"{' '.join(words)}: {done.stderr.strip()}")
    return done.stdout


def without_names(value):
    return {name: each for name, each in value.items() if name != "@type"}


def check_decoding(topic, records):
    lines = run("consume", topic).splitlines()
    found = [json.loads(line, parse_float=Decimal)["decoded"] for line in lines]
    found = [{name: without_names(each[name]) for name in ("key", "value") if name in each} for each in found]
    if found != records:
        sys.exit(f"{found}\n{records}\nthe topic {topic} is decoded to other values")
    return lines


def check_encoding(topic, records, lines):
    """Each line keeps only its decoded parts, so that no stored byte can be sent again."""
    parts = [line[line.index('"decoded":') : line.rindex(',"checksum"')] for line in lines]
    run("produce", topic, lines="".join("{" + part + "}}\n" for part in parts))
    consumer = Consumer({"bootstrap.servers": servers, "group.id": "unused", "enable.auto.commit": False})
    consumer.assign([TopicPartition(topic, 0, OFFSET_BEGINNING)])
    written = consumer.consume(2 * len(records), 60)[len(records) :]
    consumer.close()
    for wanted, read, each in zip(records, readers[topic], written, strict=True):
        stored = {"key": each.key(), "value": each.value()}
        found = {name: plain(read(stored[name], SerializationContext(topic, name))) for name in wanted}
        if found != wanted:
            sys.exit(f"{found}\n{wanted}\nthe topic {topic} is encoded to other values")


avro()
protobuf()
json_schema()
if producer.flush(60):
    sys.exit("the records were not written")
for name, all_records in expected.items():
    check_encoding(name, all_records, check_decoding(name, all_records))
    print(f"{name}: {len(all_records)} records are equal in both directions")
