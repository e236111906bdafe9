#include "base/json/shape_copy.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/json/json_writer.h"
#include "base/json/sax_reader.h"

namespace tidemark::formats {
namespace {

// Copies a document while it follows all shapes at once. A value is written if any of them has a field for it.
class ShapeCopier final : public SaxHandler {
 public:
  explicit ShapeCopier(const Shapes& shapes) {
    for (const ShapeTable* shape : shapes) {
      root_object_.push_back(shape);
      root_array_.push_back({.key = {}, .kind = FieldKind::kList, .inner = shape});
    }
  }

  std::string take() { return writer_.take(); }

  bool start_object() override {
    if (skip_depth_ > 0) return skip_container();
    if (open_.empty()) return open_object({.shapes = root_object_});
    Container object;
    for (const ShapeField* field : next_fields_) {
      if (is_in_struct() && field->kind == FieldKind::kMap) {
        object.collections.push_back(field);
      } else if (field->inner != nullptr && (!is_in_struct() || field->kind == FieldKind::kObject)) {
        object.shapes.push_back(field->inner);
      }
    }
    if (object.shapes.empty() && object.collections.empty()) return skip_container();
    return open_object(std::move(object));
  }

  bool start_array() override {
    if (skip_depth_ > 0) return skip_container();
    Container array{.is_array = true};
    if (open_.empty()) {
      for (const ShapeField& field : root_array_) array.collections.push_back(&field);
    } else if (requires_object()) {
      return false;
    } else if (is_in_struct()) {
      for (const ShapeField* field : next_fields_) {
        if (field->kind == FieldKind::kList) array.collections.push_back(field);
      }
    }
    if (array.collections.empty()) return skip_container();
    write_key();
    writer_.begin_array();
    open_.push_back(std::move(array));
    next_fields_ = open_.back().collections;
    return true;
  }

  bool end_object() override { return close(&JsonWriter::end_object); }
  bool end_array() override { return close(&JsonWriter::end_array); }

  bool key(std::string_view name) override {
    if (skip_depth_ > 0) return true;
    next_key_ = name;
    next_fields_ = open_.back().collections;
    stand_in_ = nullptr;
    for (const ShapeTable* shape : open_.back().shapes) {
      const ShapeField* field = shape->find(name);
      if (field == nullptr) continue;
      if (!field->is_confidential) next_fields_.push_back(field);
      if (field->stand_in != nullptr) stand_in_ = field->stand_in;
    }
    return true;
  }

  bool integer(std::int64_t value) override { return copy_scalar(value); }
  bool real(double value) override { return copy_scalar(value); }
  bool boolean(bool value) override { return copy_scalar(value); }
  bool text(std::string_view value) override {
    if (skip_depth_ > 0 || stand_in_ == nullptr) return copy_scalar(value);
    return write_scalar(std::exchange(stand_in_, nullptr)(value));
  }
  bool null() override {
    if (open_.empty()) return write_scalar(nullptr);
    return requires_object() || copy_scalar(nullptr);
  }

  std::string_view error_message() const override { return "expected an object"; }

 private:
  using ShapeField = ShapeTable::Field;
  using FieldKind = ShapeTable::Kind;

  // An open JSON object or array that is being copied.
  struct Container {
    Shapes shapes = {};                               // the shapes of an object that is decoded into a struct
    std::vector<const ShapeField*> collections = {};  // the fields that decode it as a list or map
    bool is_array = false;
  };

  bool is_in_struct() const { return !open_.back().shapes.empty(); }
  // True if the decoder fails unless the next value is an object or null.
  bool requires_object() const { return std::ranges::any_of(open_.back().collections, &ShapeField::objects_only); }

  bool decodes_scalar(const ShapeField& field) const {
    if (is_in_struct()) return field.kind == FieldKind::kScalar;
    if (field.entry == nullptr) return false;
    return open_.back().is_array || (field.decodes_entry != nullptr && field.decodes_entry(next_key_));
  }

  template <class Value>
  bool copy_scalar(Value value) {
    if (skip_depth_ > 0) return true;
    if (open_.empty() || requires_object()) return false;
    const auto decodes = [this](const ShapeField* field) { return decodes_scalar(*field); };
    return std::ranges::none_of(next_fields_, decodes) || write_scalar(value);
  }

  template <class Value>
  bool write_scalar(Value value) {
    write_key();
    writer_.value(value);
    return true;
  }

  void write_key() {
    if (!open_.empty() && !open_.back().is_array) writer_.key(next_key_);
  }

  bool open_object(Container object) {
    write_key();
    writer_.begin_object();
    open_.push_back(std::move(object));
    return true;
  }

  bool skip_container() {
    ++skip_depth_;
    stand_in_ = nullptr;
    return true;
  }

  bool close(void (JsonWriter::*write_bracket)()) {
    if (skip_depth_ > 0) {
      --skip_depth_;
      return true;
    }
    (writer_.*write_bracket)();
    open_.pop_back();
    stand_in_ = nullptr;
    if (!open_.empty()) next_fields_ = open_.back().collections;
    return true;
  }

  Shapes root_object_;
  std::vector<ShapeField> root_array_;
  JsonWriter writer_;
  std::vector<Container> open_;  // outermost first
  int skip_depth_ = 0;           // nesting depth inside an omitted value
  // The next value's key, the fields that may decode it, and what replaces it if it is a confidential string.
  std::string next_key_;
  std::vector<const ShapeField*> next_fields_;
  std::string_view (*stand_in_)(std::string_view) = nullptr;
};

}  // namespace

Result<std::string> copy_decoded_members(std::string_view source, std::string_view json, const Shapes& shapes) {
  ShapeCopier copier(shapes);
  if (auto done = read_json(source, json, copier); !done) return done.error();
  return copier.take();
}

}  // namespace tidemark::formats
