# Schemas of `spec` with rules that the add-ons don't have. With `updates`, every value is also written over every other.
accepted:
  escaping:
    schema:
      type: object
      properties: {a-b: &int {type: integer}, a.b/c: *int, a__b: *int, namespace: *int, if: *int, "1 x": *int}
      x-kubernetes-validations:
        - rule: self.a__dash__b + self.a__dot__b__slash__c + self.a__underscores__b == self.__if__
        - {rule: "!has(self.namespace) || self.__namespace__ > 0", fieldPath: "['a.b/c']", reason: FieldValueForbidden}
    values: [{a-b: 1, a.b/c: 2, a__b: 3, if: 6}, {a-b: 1, a.b/c: 2, a__b: 3, if: 7, namespace: 0}, {"1 x": 1}]
  formats:
    schema:
      type: object
      properties:
        day: {type: string, format: date}
        time: {type: string, format: date-time}
        wait: {type: string, format: duration}
        data: {type: string, format: byte}
        ratio: {type: number}
      x-kubernetes-validations:
        - {rule: self.day + self.wait > self.time, fieldPath: .wait, reason: FieldValueRequired}
        - {rule: "self.data == b'a' && self.ratio / 2.0 == 0.5", reason: FieldValueDuplicate}
    values:
      - {day: "2001-02-03", time: "2001-02-04T00:00:00+01:00", wait: 1 day, data: YQ==, ratio: 1}
      - {day: "2001-02-03", time: "2001-02-04T00:00:00.5Z", wait: 24h, data: Yg==, ratio: 1.0}
      - {day: "2001-02-03", time: "2001-02-04T00:00:00Z", wait: soon}
  intOrString:
    schema:
      x-kubernetes-int-or-string: true
      x-kubernetes-validations: [{rule: "type(self) == int ? self < 10 : self.endsWith('%')"}, {rule: self != 5}]
    values: [1, 5, 10, 5%, "5"]
  embedded:
    schema:
      type: object
      x-kubernetes-embedded-resource: true
      x-kubernetes-preserve-unknown-fields: true
      x-kubernetes-validations: [{rule: "self.kind == 'Pod' && self.metadata.name.startsWith('a')"}]
    updates: true
    values:
      - {apiVersion: v1, kind: Pod, metadata: {name: a}, other: 1}
      - {apiVersion: v1, kind: Pod, metadata: {name: b}, other: 1}
      - {apiVersion: v1, kind: Pod}
  nullable:
    schema:
      type: object
      properties:
        a: {type: string, nullable: true, x-kubernetes-validations: [{rule: "self != 'x'"}]}
        b: {type: array, maxItems: 5, items: {type: integer, nullable: true}}
      x-kubernetes-validations: [{rule: has(self.a)}, {rule: "!has(self.b) || self.b.all(x, type(x) == int)"}]
    values: [{a: null}, {a: x, b: [1, null]}, {a: z, b: [1]}]
  sets:
    schema:
      type: array
      maxItems: 5
      items: *int
      x-kubernetes-list-type: set
      x-kubernetes-validations: [{rule: self == oldSelf}, {rule: size(self + oldSelf) < 3}]
    updates: true
    values: [[1, 2], [2, 1], [2, 3]]
  mapLists:
    schema:
      type: array
      maxItems: 5
      x-kubernetes-list-type: map
      x-kubernetes-list-map-keys: [k]
      x-kubernetes-validations: [{rule: size(self) < 2}, {rule: "(oldSelf + self).all(e, e.v < 3)"}]
      items:
        type: object
        required: [k]
        properties:
          k: *int
          v: {type: integer, minimum: 1, x-kubernetes-validations: [{rule: self >= oldSelf}, {rule: self != 2}]}
    updates: true
    values: [[{k: 1, v: 2}, {k: 2, v: 0}], [{k: 2, v: 0}, {k: 1, v: 2}], [{k: 1, v: 3}], [{k: 1, v: 1}]]
  atomicLists:
    schema: {type: array, maxItems: 5, items: {type: integer, x-kubernetes-validations: [{rule: self > 0}]}}
    updates: true
    values: [[0], [0, 1]]
  maps:
    schema:
      type: object
      maxProperties: 5
      additionalProperties:
        type: string
        maxLength: 9
        x-kubernetes-validations:
          - {rule: "oldSelf.hasValue() ? self == oldSelf.value() : self == 'new'", optionalOldSelf: true}
          - {rule: "self != 'bad'", messageExpression: "'not ' + self"}
      x-kubernetes-validations: [{rule: "!('x.y' in self)", fieldPath: "['x.y']"}]
    updates: true
    values: [{a: new}, {a: bad}, {a: bad, x.y: new}]
  unknownFields:
    schema:
      type: object
      x-kubernetes-preserve-unknown-fields: true
      properties: {a: *int}
      x-kubernetes-validations: [{rule: self.a > 0}, {rule: self == oldSelf}]
    updates: true
    values: [{a: 0}, {a: 0, b: 1}, {a: 1, b: 1}, {a: 1, b: 2}]
  failures:
    schema:
      type: integer
      maximum: 5
      x-kubernetes-validations: [{rule: 6 / self > 1, messageExpression: "1 / (self - 4) > 0 ? '' : 'x'"}]
    updates: true
    values: [0, 4, 7, text]
refused:
  - {type: string, x-kubernetes-validations: [{rule: " "}, {rule: "true", message: " "}, {rule: "true", message: "a\nb"}]}
  - {type: string, x-kubernetes-validations: [{rule: "true &&\ntrue"}, {rule: "true", messageExpression: " ", reason: Bad}]}
  - type: object
    properties: {a: {type: array, items: *int}}
    x-kubernetes-validations:
      [{rule: "true", fieldPath: a}, {rule: "true", fieldPath: .b}, {rule: "true", fieldPath: ".a[0]"}, {rule: "true", fieldPath: " "}]
  - {type: object, properties: {a: *int}, x-kubernetes-validations: [{rule: self.z == 1}, {rule: self.a}, {rule: "a ==="}]}
  - {type: string, x-kubernetes-validations: [{rule: "true", messageExpression: "1"}, {rule: "true", messageExpression: x}]}
  - {type: string, x-kubernetes-validations: [{rule: "true", optionalOldSelf: false}, {rule: self == oldSelf, optionalOldSelf: true}]}
  - {type: string, x-kubernetes-validations: [{rule: "self.matches('(')"}]}
  - {type: array, maxItems: 2, items: {type: integer, x-kubernetes-validations: [{rule: self == oldSelf}]}}
  - {x-kubernetes-preserve-unknown-fields: true, x-kubernetes-validations: [{rule: "true"}]}
  - {type: integer, default: 0, x-kubernetes-validations: [{rule: self > 0}]}
  - {type: integer, default: 0, x-kubernetes-validations: [{rule: oldSelf.hasValue(), optionalOldSelf: true}]}
  - {type: array, items: {type: string}, x-kubernetes-validations: [{rule: "self.all(x, x.contains('a'))"}]}
  - {type: array, maxItems: 50, items: {type: string, x-kubernetes-validations: [{rule: "self.contains('a')"}]}}
  - {type: array, maxItems: 33, items: {type: string, x-kubernetes-validations: [{rule: "self.contains('a')"}]}}
  - {type: array, items: {type: integer, x-kubernetes-validations: [{rule: "self > 0 && self < 9 && self != 5 && self != 6 && self != 7 && self != 8 && self + self != 4"}]}}
  - type: object
    additionalProperties: {type: object, required: [a], properties: {a: {type: string, enum: [one, three]}}}
    x-kubernetes-validations: [{rule: "self.all(k, self[k].a.contains('e') && self[k].a.size() > 1 && [1, 2, 3, 4, 5, 6, 7, 8].all(i, i > 0))"}]
  - {type: array, items: *int, x-kubernetes-validations: [{rule: "true", messageExpression: "self.all(x, self.all(y, x == y)) ? 'a' : 'b'"}]}
