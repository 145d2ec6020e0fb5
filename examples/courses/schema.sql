CREATE TABLE courses (id serial PRIMARY KEY, title text NOT NULL, room text NOT NULL, seats int NOT NULL);
CREATE TABLE enrollments (course int REFERENCES courses, student text, PRIMARY KEY (course, student));
