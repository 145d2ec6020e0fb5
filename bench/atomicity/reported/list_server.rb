# A list of four items, and one route that moves an item to the top with acts_as_list.
require 'active_record'
require 'acts_as_list'
require 'webrick'

ActiveRecord::Base.establish_connection(ENV.fetch('DATABASE_URL'))
ActiveRecord::Base.connection.create_table(:items) { |table| table.integer :position }

class Item < ActiveRecord::Base
  acts_as_list
end
4.times { Item.create! }

server = WEBrick::HTTPServer.new(Port: ENV.fetch('PORT'))
server.mount_proc('/top') do |request, response|
  Item.connection_pool.with_connection { Item.find(File.basename(request.path)).insert_at(1) }
  response.status = 204
end
server.start
